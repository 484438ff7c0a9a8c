#include "compiler/formats/oci/history.h"
#include "tests/unit/catch.h"

// The histories are reduced from the named public sources. tests/integration/images/pets.sh covers the images
// that dockerd and buildah can make offline.
namespace herdc::oci {
namespace {

ImageConfig image_with(std::vector<HistoryEntry> history, std::map<std::string, std::string> labels = {}) {
  ImageConfig config;
  config.history = std::move(history);
  config.labels = std::move(labels);
  config.diff_ids.resize(layers_before(config, config.history.size()));
  return config;
}

std::string verdict_of(const ImageConfig& config, std::string_view repository = "ghcr.io/acme/tool") {
  return std::string(verdict_name(classify(config, repository).verdict));
}

const HistoryEntry added_root{"/bin/sh -c #(nop) ADD file:8e8111 in / "};
const HistoryEntry imported_root{"", "Imported from -"};
const HistoryEntry buildkit_run{"RUN /bin/sh -c make install # buildkit", "buildkit.dockerfile.v0"};
const HistoryEntry nginx_command{R"(CMD ["nginx" "-g" "daemon off;"])", "buildkit.dockerfile.v0", "", true};

TEST_CASE("a Dockerfile build is recognized on any kind of root layer") {
  const auto root = GENERATE(values<HistoryEntry>(
      {// Alpine, Amazon Linux and Ubuntu: aquasecurity/trivy, integration/testdata/*.json.golden.
       added_root,
       // Debian and BusyBox: docker-library/repo-info.
       HistoryEntry{"# debian.sh --arch 'amd64' out/ 'trixie'", "debuerreotype 0.17"},
       HistoryEntry{"BusyBox 1.37.0 (glibc), Debian 12"},
       // Bitnami: the samples in the documentation of Ansible's podman_image module.
       HistoryEntry{"", "from Bitnami with love"},
       // Fedora 32: the README of containers/skopeo.
       HistoryEntry{"", "Created by Image Factory"},
       // Distroless and Wolfi: aquasecurity/trivy.
       HistoryEntry{"bazel build ...", "", "Bazel"},
       HistoryEntry{"apko", "This is an apko single-layer image", "apko"}}));
  CAPTURE(root.created_by, root.comment);
  CHECK(verdict_of(image_with({root})) != "handcrafted");
  CHECK(verdict_of(image_with({root, buildkit_run, nginx_command})) == "dockerfile");
  CHECK(verdict_of(image_with({root, {"|1 V=1 /bin/sh -c make"}})) == "dockerfile");
  CHECK(verdict_of(image_with({root, {"/bin/bash -o pipefail -c make"}})) == "dockerfile");
  CHECK(verdict_of(image_with({root, {"COPY manager .", "", "kaniko"}})) == "dockerfile");
}

TEST_CASE("other builders are named") {
  const auto [entry, builder] = GENERATE(table<HistoryEntry, std::string>({
      // The configuration of ghcr.io/kyverno/kyverno, as shown in Kyverno's documentation.
      {{"ko build ko://github.com/kyverno/kyverno/cmd/kyverno", "kodata contents", "ko"}, "ko"},
      // GoogleContainerTools/jib, BuildImageStep.java.
      {{"jib:null", "dependencies", "Jib"}, "Jib"},
      // `docker history` of images from dockerTools.buildLayeredImage.
      {{"", "store paths: ['/nix/store/kw4zxq-app-customisation-layer']"}, "Nix"},
      // openSUSE Tumbleweed: aquasecurity/trivy.
      {{"KIWI 10.0.19", "openSUSE Tumbleweed 20240607 Base Container"}, "KIWI"},
      // Bitnami's images of 2025 are flattened.
      {{"crane flatten sha256:d10e08"}, "crane"},
  }));
  const auto found = classify(image_with({added_root, entry}));
  CHECK(found.verdict == Verdict::other_builder);
  CHECK(found.evidence == "it was built by " + builder);
}

TEST_CASE("buildpacks are recognized by their label, which does not hide a commit") {
  // buildpacks/lifecycle, layers/factory.go.
  auto config =
      image_with({added_root, {"Application Layer"}, {""}}, {{"io.buildpacks.lifecycle.metadata", "{}"}});
  CHECK(verdict_of(config) == "other-builder");
  config.history.push_back({"bash"});
  CHECK(verdict_of(config) == "handcrafted");
}

TEST_CASE("the commit of Red Hat's build service is not handcrafted, but another commit is") {
  // UBI 9.5 below eclipse-temurin and percona: docker-library/repo-info, February 2025.
  std::vector<HistoryEntry> history = {
      added_root,
      {R"(/bin/sh -c #(nop) LABEL "architecture"="x86_64" "vcs-type"="git" "release"="1739420147")"},
      {"/bin/sh"}};
  CHECK(verdict_of(image_with(history)) == "other-builder");
  history.push_back(buildkit_run);
  CHECK(verdict_of(image_with(history)) == "dockerfile");
  history.push_back({"/bin/sh"});
  CHECK(verdict_of(image_with(history)) == "handcrafted");
}

TEST_CASE("an imported root layer is handcrafted only if nothing suggests a distribution") {
  // CBL-Mariner 1.0 and UBI 7: aquasecurity/trivy.
  const auto mariner = image_with({imported_root});
  CHECK(verdict_of(mariner, "mcr.microsoft.com/cbl-mariner/base/core") == "unknown");
  CHECK(verdict_of(mariner, "mirror.example.com:5000/debian") == "unknown");
  CHECK(verdict_of(mariner, "docker.io/library/crux") == "unknown");
  CHECK(verdict_of(mariner, "ghcr.io/acme/debian-with-patches") == "handcrafted");
  CHECK(verdict_of(image_with({imported_root, {""}}, {{"vendor", "Red Hat, Inc."}})) == "unknown");
  CHECK(verdict_of(image_with({imported_root, buildkit_run})) == "unknown");
  CHECK(verdict_of(image_with({imported_root, {"bash"}}), "docker.io/library/debian") == "handcrafted");
}

TEST_CASE("a commit is found below later instructions") {
  const std::string command = GENERATE("bash", "/bin/sh", "-bash", "/bin/bash --login", "sleep infinity",
                                       "/bin/sh -c tail -f /dev/null", "nginx -g daemon off;");
  const auto found = classify(image_with({added_root, nginx_command, {command}, buildkit_run}));
  CHECK(found.verdict == Verdict::handcrafted);
  CHECK(found.layer == 1);
  CHECK(found.created_by == command);
}

TEST_CASE("the last container tells a commit from a RUN of the classic builder") {
  auto config = image_with({added_root, {"/bin/sh -c make"}});
  config.container = {"sha256:" + std::string(64, 'a'), {"/bin/sh", "-c", "make"}};
  CHECK(verdict_of(config) == "dockerfile");
  config.container->image = "debian:12";
  CHECK(verdict_of(config) == "handcrafted");
  config.history.back() = buildkit_run;  // the container is now left over from the base
  CHECK(verdict_of(config) == "dockerfile");
}

TEST_CASE("an inconclusive history is unknown") {
  CHECK(verdict_of(image_with({})) == "unknown");
  CHECK(verdict_of(image_with({added_root, {"make install"}, buildkit_run})) == "unknown");
  auto appended = image_with({added_root, buildkit_run});
  appended.diff_ids.emplace_back();
  CHECK(verdict_of(appended) == "unknown");
}

TEST_CASE("a configuration is read as Go reads it, unless that is ambiguous") {
  const auto config = parse_config(R"({"os": "linux", "rootfs": {"diff_ids": ["sha256:a"]},
    "History": [{"created_by": "a"}, {"comment": "b", "empty_layer": true}],
    "config": {"Labels": null, "OnBuild": ["RUN x"]},
    "container": "1", "container_config": {"Tty": true, "Image": "debian", "Cmd": ["bash"]}})");
  REQUIRE(config.ok());
  CHECK(config->history == std::vector<HistoryEntry>{{"a"}, {"", "b", "", true}});
  CHECK(config->on_build == std::vector<std::string>{"RUN x"});
  CHECK(config->container.value().attached);

  const auto error = [](std::string_view json) { return parse_config(json).failure().message; };
  CHECK(error(R"({"rootfs": {"type": "layers"}, "history": [], "HISTORY": []})") ==
        "duplicate key `history`");
  CHECK(error(R"({"rootfs": {"diff_ids": [1]}})") == "`diff_ids` has the wrong type");
  CHECK(error("{}") == "`rootfs` is missing");
}

}  // namespace
}  // namespace herdc::oci
