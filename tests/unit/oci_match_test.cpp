#include "compiler/formats/oci/created_by.h"
#include "compiler/formats/oci/match.h"
#include "tests/unit/catch.h"

namespace herdc::oci {
namespace {

bool is_recorded_as(std::string_view instruction, std::string_view created_by) {
  return records(created_by, dockerfile::parse(instruction).instructions.at(0));
}

HistoryEntry with_layer(std::string created_by) {
  return {std::move(created_by)};
}
HistoryEntry without_layer(std::string created_by) {
  return {std::move(created_by), "", "", true};
}

/// An image that has the given entries above a base with one layer.
struct MatchCase {
  explicit MatchCase(const std::vector<HistoryEntry>& own) {
    config.history = {with_layer("ADD rootfs.tar / # buildkit"), without_layer(R"(CMD ["sh"])")};
    config.history.insert(config.history.end(), own.begin(), own.end());
    layers.resize(layers_before(config, config.history.size()));
    for (std::size_t i = 0; i < layers.size(); ++i) config.diff_ids.push_back(std::to_string(i));
  }

  std::optional<Mismatch> against(const std::vector<std::string>& dockerfiles) const {
    std::vector<DockerfileBuild> builds;
    for (const auto& text : dockerfiles) builds.push_back({dockerfile::parse(text)});
    return match(config, builds, base, layers);
  }

  ImageConfig config;
  BaseImage base{std::vector<std::string>{"0"}};
  std::vector<LayerFiles> layers;
};

TEST_CASE("every builder's spelling of RUN is recognized") {
  CHECK(is_recorded_as("RUN make  all", "RUN |2 A=two words B= /bin/sh -c make  all # buildkit"));
  CHECK(is_recorded_as("RUN make", "/bin/bash -o pipefail -c make"));
  CHECK(is_recorded_as("RUN make", "RUN /usr/bin/env wrapper make # buildkit"));
  CHECK(is_recorded_as(R"(RUN ["make", "all"])", "make all"));
  CHECK(is_recorded_as(R"(RUN ["make", "all"])", R"(/bin/sh -c ["make", "all"])"));
  CHECK(is_recorded_as("RUN --mount=target=/a cd a",
                       "/bin/sh -c --mount=target=/a cd a:" + std::string(64, 'a')));
  CHECK(is_recorded_as("RUN :", "/bin/sh -c ::sha256:" + std::string(64, 'f')));
  CHECK(is_recorded_as("RUN build", "RUN /bin/sh -c build # buildkit"));
  // BuildKit, dispatchRun; buildah, getCreatedBy.
  CHECK(is_recorded_as("RUN <<E\na\nb\nE\n", "RUN /bin/sh -c a\nb\n # buildkit"));
  CHECK(is_recorded_as("RUN <<E\na\nb\nE\n", "/bin/sh -c <<E\na\nb"));
  CHECK(is_recorded_as("RUN <<E\n#!/bin/bash\na\nE\n", "RUN /bin/sh -c /dev/pipes/E # buildkit"));
  CHECK(is_recorded_as("RUN cat <<-'E' >f\n\ta\n\tE\n", "RUN /bin/sh -c cat <<-'E' >f\n\ta\nE # buildkit"));
}

TEST_CASE("another command or argument is not recognized") {
  CHECK_FALSE(is_recorded_as("RUN make", "/bin/sh -c make; curl x"));
  CHECK_FALSE(is_recorded_as("RUN make", "/bin/sh -c curl x; make"));
  CHECK_FALSE(is_recorded_as("RUN make", "/bin/sh -c cmake"));
  CHECK_FALSE(is_recorded_as("RUN <<E\na\nE\n", "RUN /bin/sh -c b\n # buildkit"));
  CHECK_FALSE(is_recorded_as("ENV A=1", "ENV A=10"));
  CHECK_FALSE(is_recorded_as("COPY a /srv/", "COPY a /etc/ # buildkit"));
  CHECK_FALSE(is_recorded_as("COPY a /srv/", "ADD a /srv/ # buildkit"));
  CHECK(is_recorded_as("COPY a /srv/app${V}.txt", "/bin/sh -c #(nop) COPY file:1f in /srv/app1.txt "));
}

TEST_CASE("a chain of Dockerfiles matches with labels and triggers between the builds") {
  MatchCase image({without_layer("ENV A=1"), with_layer("/bin/sh -c one"),
                   without_layer("/bin/sh -c #(nop)  LABEL built-for=x"), with_layer("/bin/sh -c deferred"),
                   without_layer("LABEL own=1"), without_layer("LABEL built-for=x")});
  image.base.on_build = {"ENV A=1"};
  const std::string parent = "FROM base\nRUN one\nONBUILD RUN deferred\n";
  CHECK_FALSE(image.against({parent, "FROM parent\nLABEL own=1\n"}));

  const auto mismatch = image.against({parent, "FROM parent\nRUN two\n"}).value();
  CHECK(mismatch.reason == "the history differs at the RUN instruction");
  CHECK(mismatch.build == 1);
  CHECK(mismatch.range.value().begin == 12);
}

TEST_CASE("the first layer that does not correspond is returned") {
  MatchCase image({with_layer("bash"), with_layer("/bin/sh -c one")});
  CHECK(image.against({"FROM base\nRUN one\n"}).value().layer == 1u);
  CHECK(image.against({"FROM scratch\nRUN one\n"}).value().layer == 0u);
  image.base.diff_ids = {"0", "other"};
  CHECK(image.against({"FROM base\nRUN one\n"}).value().reason ==
        "the image is not built on the pinned base");
  image.base.diff_ids.reset();
  CHECK_FALSE(image.against({"FROM base\nRUN one\n"}));

  const MatchCase extended({with_layer("/bin/sh -c one"), with_layer("/bin/sh -c two")});
  CHECK(extended.against({"FROM base\nRUN one\n"}).value().layer == 2u);
}

TEST_CASE("only RUN, COPY and ADD explain the files of a layer") {
  MatchCase flat({without_layer("/bin/sh -c one"), with_layer("/bin/sh -c #(nop) LABEL a=1")});
  flat.layers[1].written_count = 1;
  CHECK_FALSE(flat.against({"FROM base\nRUN one\n"}));

  MatchCase disguised({with_layer("/bin/sh -c one"), with_layer("/bin/sh -c #(nop) LABEL a=1")});
  disguised.layers[2].written_count = 1;
  CHECK(disguised.against({"FROM base\nRUN one\n"}).value().layer == 2u);
}

TEST_CASE("a shell history is a mismatch unless an instruction explains it") {
  const auto matches = [](const std::string& instruction, const std::string& file) {
    MatchCase image({with_layer(instruction + " # buildkit")});
    image.layers[1].session_files = {file};
    return !image.against({"FROM base\n" + instruction + "\n"});
  };
  CHECK_FALSE(matches("RUN make", "/root/.bash_history"));
  CHECK(matches("RUN make", "/root/.viminfo"));
  CHECK(matches("RUN touch ~/.bash_history", "/root/.bash_history"));
  CHECK(matches("COPY home /root", "/root/.bash_history"));
}

TEST_CASE("a squashed image matches") {
  const MatchCase image({without_layer("/bin/sh -c one"), {"", "merge sha256:a to sha256:b"}});
  CHECK_FALSE(image.against({"FROM base\nRUN one\n"}));
}

}  // namespace
}  // namespace herdc::oci
