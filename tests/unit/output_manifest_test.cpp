#include "compiler/output/manifest.h"
#include "compiler/support/base/hash.h"
#include "tests/unit/catch.h"

using namespace herdc;
using output::Manifest;

namespace {

const std::string digest(64, 'a');

Manifest small() {
  return {{"0.1.0", "cluster.herd", {{"zookeeper", {{"ops10", 2}, {"ops9", 1}}}}},
          {{"core/a.sh", {true, digest, "service a"}}, {"b", {false, digest, "cluster \"é\""}}}};
}

/// "HERD7024: message" of the only diagnostic, or "accepted".
std::string refusal(std::string_view text) {
  DiagnosticSink sink;
  if (output::parse_manifest(text, "generated/x/herd.manifest.json", sink)) return "accepted";
  REQUIRE(sink.sorted().size() == 1);
  return diagnostics::code_text(sink.sorted()[0].code) + ": " + sink.sorted()[0].message;
}

/// Returns a manifest that is valid except for one entry of `files`.
std::string with_file(const std::string& path, const std::string& entry) {
  return R"({"format": 3, "herdc": "1", "entry": "a.herd", "ordinals": {}, "files": {"o": {")" + path +
         R"(": )" + entry + "}}}";
}

std::string entry(const std::string& mode, const std::string& sha) {
  return R"({"mode": ")" + mode + R"(", "sha256": ")" + sha + R"("})";
}

std::string conflict(const std::string& ours, const std::string& theirs) {
  return "<<<<<<< HEAD\n" + ours + "\n||||||| base\nignored\n=======\n" + theirs + "\n>>>>>>> other\n";
}

}  // namespace

TEST_CASE("a manifest is read back as it was written") {
  DiagnosticSink sink;
  const auto manifest = output::parse_manifest(render(small()), "m", sink);
  REQUIRE(manifest);
  CHECK(manifest->files == small().files);
  CHECK(manifest->facts.entry == "cluster.herd");
  CHECK(manifest->facts.ordinals == small().facts.ordinals);
  CHECK(manifest->facts.herdc_version == "0.1.0");
  CHECK(render(*manifest) == render(small()));
  CHECK_FALSE(sink.has_errors());
}

TEST_CASE("an owner is between two separators, and its digests between unchanging lines") {
  const auto text = render(Manifest{{"0.1.0", "a.herd", {}}, {{"core/a.sh", {true, "e", "service a"}}}});
  CHECK(text.find(R"(": {},
    "service a": {
      "core/a.sh": {
        "sha256": "e",
        "mode": "0755"
      }
    },
    ")") != std::string::npos);
}

TEST_CASE("no path of a manifest leads out of the tree") {
  const auto good = entry("0644", digest);
  CHECK(refusal(with_file("core/a.sh", good)) == "accepted");
  for (const std::string path :
       {"../../etc/passwd", "/etc/passwd", "a/../b", "", "a//b", ".", "a\\u0000b", "a\\nb", ".git/config",
        "a/.gitattributes", "-rf", "herd.manifest.json", "caf\\u00e9"}) {
    INFO(path);
    CHECK(refusal(with_file(path, good)).starts_with("HERD7024: "));
  }
}

TEST_CASE("every member of a manifest is validated") {
  const auto whole = render(small());
  for (std::size_t length = 0; length + 2 < whole.size(); ++length) {
    if (refusal(whole.substr(0, length)).substr(0, 8) != "HERD7024") FAIL("accepted when cut at " << length);
  }

  CHECK(refusal(with_file("a", entry("0777", digest))).find("neither 0644 nor 0755") != std::string::npos);
  CHECK(refusal(with_file("a", entry("0644", digest) + R"(}, "p": {"a": )" + entry("0644", digest)))
            .find("twice") != std::string::npos);
  CHECK(refusal(with_file("a", entry("0644", "abc"))).find("SHA-256") != std::string::npos);
  CHECK(refusal(with_file("a", entry("0644", std::string(64, 'A')))).find("SHA-256") != std::string::npos);
  CHECK(refusal(with_file("a", "[]")).find("not an object") != std::string::npos);
  CHECK(refusal(with_file("a", "{}")).starts_with("HERD7024"));
  CHECK(refusal(with_file("a", entry("0644", digest) + R"(, "a": )" + entry("0644", digest)))
            .find("duplicate key") != std::string::npos);
  CHECK(refusal(std::string(100000, '[')).starts_with("HERD7024"));
  CHECK(refusal("[]").starts_with("HERD7024"));
  CHECK(refusal("<<<<<<< HEAD").starts_with("HERD7024"));
}

TEST_CASE("a newer manifest is distinguished from an invalid one") {
  CHECK(refusal(R"({"format": 4, "herdc": "9.0", "anything": [1]})") ==
        "HERD7025: manifest `generated/x/herd.manifest.json` was written by a newer herdc");
  CHECK(refusal(R"({"format": 0})").starts_with("HERD7024"));
  CHECK(refusal(R"({"format": "2"})").starts_with("HERD7024"));
}

TEST_CASE("any flipped bit invalidates or changes a manifest") {
  const auto whole = render(small());
  for (std::size_t i = 0; i < whole.size(); ++i) {
    for (int bit = 0; bit < 8; ++bit) {
      const auto line = whole.substr(whole.rfind('\n', i) + 1, 16);
      if (line.find(": {}") != line.npos || line.find("\"format\"") != line.npos) continue;  // only layout
      auto text = whole;
      text[i] = static_cast<char>(text[i] ^ (1 << bit));
      DiagnosticSink sink;
      const auto manifest = output::parse_manifest(text, "m", sink);
      const bool only_layout = text[i] == ' ' || text[i] == '\n' || whole[i] == ' ' || whole[i] == '\n';
      if (manifest && render(*manifest) == whole && !only_layout) FAIL("byte " << i << ", bit " << bit);
    }
  }
}

TEST_CASE("a conflicted manifest lists the files of both sides") {
  auto theirs = small();
  theirs.files["b"].sha256 = std::string(64, 'b');
  theirs.files["c"] = {false, digest, "app c"};
  theirs.facts.ordinals["zookeeper"] = {{"ops9", 1}, {"ops10", 3}, {"ops11", 2}};
  DiagnosticSink sink;
  const auto manifest = output::parse_manifest(conflict(render(small()), render(theirs)), "m", sink);
  REQUIRE(manifest);
  CHECK(manifest->conflicted);
  CHECK(manifest->files.at("core/a.sh").sha256 == digest);
  CHECK(manifest->files.at("b").sha256.empty());
  CHECK(manifest->files.at("c").sha256 == digest);
  CHECK(manifest->facts.ordinals ==
        decltype(theirs.facts.ordinals){{"zookeeper", {{"ops9", 1}, {"ops11", 2}}}});
}

TEST_CASE("the sides of a conflict are validated") {
  const auto outside = with_file("../a", entry("0644", digest));
  CHECK(refusal(conflict(outside, outside)).starts_with("HERD7024"));
  CHECK(refusal(conflict(render(small()), R"({"format": 4})")).starts_with("HERD7025"));
  DiagnosticSink sink;
  CHECK_FALSE(output::parse_manifest(conflict(outside, render(small())), "m", sink)->files.contains("../a"));
}

TEST_CASE("manual edits are distinguished from changes made by git") {
  using output::Provenance;
  const Manifest manifest{{},
                          {{"lf", {false, sha256("a\nb\n"), ""}}, {"crlf", {false, sha256("a\r\n"), ""}}}};
  CHECK(provenance(manifest, "lf", "a\nb\n") == Provenance::generated);
  CHECK(provenance(manifest, "lf", conflict("a", "b")) == Provenance::generated);
  CHECK(provenance(manifest, "lf", "a\r\nb\r\n") == Provenance::converted);
  CHECK(provenance(manifest, "crlf", "a\n") == Provenance::converted);
  CHECK(provenance(manifest, "lf", "a\r\nc\r\n") == Provenance::unknown);
  CHECK(provenance(manifest, "lf", "<<<<<<< not closed\n") == Provenance::unknown);
  CHECK(provenance(manifest, "unlisted", conflict("a", "b")) == Provenance::unknown);
}
