#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "compiler/output/journal.h"
#include "compiler/output/write.h"
#include "compiler/support/base/hash.h"
#include "tests/unit/catch.h"

using namespace herdc;
namespace fs = std::filesystem;

namespace {

/// A fixture that writes trees into a temporary directory.
class Writing {
 public:
  artifact::Tree tree{"factual", {}};
  output::ManifestFacts facts{"0.1.0", {}, {}};

  Writing() {
    auto name = (fs::temp_directory_path() / "herdc-test-XXXXXX").string();
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    root_ = name;
    put("core/a.sh", "a\n", true);
    put("core/b.conf", "b\n");
    put("top", "top\n");
  }
  ~Writing() { fs::remove_all(root_); }

  void put(const std::string& path, const std::string& bytes, bool executable = false) {
    tree.artifacts[path] = {path, "service a", executable, bytes, {}};
  }
  output::Outcome build() {
    const auto outcome = write_tree(tree, facts, output().string(), sink_);
    if (!outcome) FAIL(outcome.failure().message);
    return *outcome;
  }
  output::Outcome preview() {
    const auto outcome = preview_tree(tree, facts, output().string(), sink_);
    if (!outcome) FAIL(outcome.failure().message);
    return *outcome;
  }
  /// Runs a build that must fail without changing anything, and returns its diagnostics.
  std::vector<std::string> refusals() {
    const auto before = listing();
    sink_ = DiagnosticSink{};
    const auto outcome = build();
    CHECK_FALSE(outcome.wrote);
    CHECK(listing() == before);
    std::vector<std::string> found;
    for (const auto& d : sink_.sorted()) {
      found.push_back(diagnostics::code_text(d.code) + " " +
                      replace_all(d.message, output().string() + "/", ""));
    }
    sink_ = DiagnosticSink{};
    return found;
  }

  fs::path output() const { return root_ / "generated"; }
  fs::path at(const std::string& path) const { return output() / "factual" / path; }
  void write(const std::string& path, const std::string& bytes) const {
    fs::create_directories(at(path).parent_path());
    std::ofstream(at(path)) << bytes;
  }
  std::string read(const std::string& path) const {
    std::ifstream file(at(path));
    return {std::istreambuf_iterator<char>(file), {}};
  }
  struct stat status(const std::string& path) const {
    struct stat st{};
    CHECK(::lstat(at(path).c_str(), &st) == 0);
    return st;
  }
  /// Returns the metadata of every file and directory, to detect any change.
  std::vector<std::string> listing() const {
    std::vector<std::string> lines;
    for (const auto& entry : fs::recursive_directory_iterator(root_)) {
      struct stat st{};
      ::lstat(entry.path().c_str(), &st);
      lines.push_back(fmt::format("{} {} {:o} {} {}.{}", entry.path().string(), st.st_ino, st.st_mode,
                                  st.st_nlink, st.st_mtim.tv_sec, st.st_mtim.tv_nsec));
    }
    std::sort(lines.begin(), lines.end());
    return lines;
  }
  DiagnosticSink& sink() { return sink_; }

 private:
  fs::path root_;
  DiagnosticSink sink_;
};

using Paths = std::vector<std::string>;

}  // namespace

TEST_CASE("a first build writes the tree, with its own modes") {
  Writing w;
  const auto outcome = w.build();
  CHECK(outcome.wrote);
  CHECK(outcome.changes.added ==
        Paths{".gitattributes", "core/a.sh", "core/b.conf", "herd.manifest.json", "top"});
  CHECK(w.read("core/a.sh") == "a\n");
  CHECK((w.status("core/a.sh").st_mode & 07777) == 0755);
  CHECK((w.status("core/b.conf").st_mode & 07777) == 0644);
  CHECK((w.status("core").st_mode & 07777) == 0755);
  CHECK((w.status("").st_mode & 07777) == 0755);
}

TEST_CASE("a build that changes nothing touches nothing") {
  Writing w;
  w.build();
  w.write("notes.txt", "mine");
  const auto before = w.listing();
  const auto outcome = w.build();
  CHECK_FALSE(outcome.wrote);
  CHECK(outcome.changes.unchanged.size() == 5);
  CHECK(w.listing() == before);
}

TEST_CASE("a dry run touches nothing and predicts the build") {
  Writing w;
  CHECK(w.preview().changes.added.size() == 5);
  CHECK_FALSE(fs::exists(w.output()));
  w.build();
  w.put("top", "other\n");
  w.tree.artifacts.erase("core/b.conf");
  const auto before = w.listing();
  const auto plan = w.preview();
  CHECK(w.listing() == before);
  CHECK(plan.changes.changed == Paths{"herd.manifest.json", "top"});
  CHECK(plan.changes.removed == Paths{"core/b.conf"});
  const auto outcome = w.build();
  CHECK(outcome.changes.changed == plan.changes.changed);
  CHECK(outcome.changes.removed == plan.changes.removed);
}

TEST_CASE("unchanged and unmanaged files keep their inode and mtime") {
  Writing w;
  w.build();
  w.write("core/notes.txt", "mine");
  const auto kept = w.status("core/a.sh"), foreign = w.status("core/notes.txt");
  w.put("top", "other\n");
  const auto outcome = w.build();
  CHECK(outcome.changes.foreign == Paths{"core/notes.txt"});
  CHECK(w.status("core/a.sh").st_ino == kept.st_ino);
  CHECK(w.status("core/a.sh").st_mtim.tv_nsec == kept.st_mtim.tv_nsec);
  CHECK(w.status("core/a.sh").st_nlink == 1);
  CHECK(w.status("core/notes.txt").st_ino == foreign.st_ino);
  CHECK(w.read("top") == "other\n");
}

TEST_CASE("unmanaged links, special files and empty directories are preserved") {
  Writing w;
  w.build();
  fs::create_symlink("/etc/passwd", w.at("link"));
  REQUIRE(::mkfifo(w.at("core/pipe").c_str(), 0600) == 0);
  fs::create_directory(w.at("core/empty"));
  fs::permissions(w.at("core/empty"), fs::perms(0700));
  const auto link = w.status("link"), pipe = w.status("core/pipe"), empty = w.status("core/empty");
  w.put("top", "other\n");
  const auto outcome = w.build();
  CHECK(outcome.changes.foreign == Paths{"core/empty/", "core/pipe", "link"});
  CHECK(fs::read_symlink(w.at("link")) == "/etc/passwd");
  CHECK(w.status("link").st_ino == link.st_ino);
  CHECK(w.status("core/pipe").st_ino == pipe.st_ino);
  CHECK(w.status("core/empty").st_ino == empty.st_ino);
  CHECK((w.status("core/empty").st_mode & 07777) == 0700);
}

TEST_CASE("an unmanaged directory stays in place") {
  Writing w;
  w.build();
  w.write(".git/HEAD", "ref\n");
  const auto git = w.status(".git"), root = w.status("");
  w.put("top", "other\n");
  w.tree.artifacts.erase("core/b.conf");
  w.put("new/deep/file", "x", true);
  const auto outcome = w.build();
  CHECK(w.status(".git").st_ino == git.st_ino);
  CHECK(w.status("").st_ino == root.st_ino);
  CHECK(w.read("top") == "other\n");
  CHECK((w.status("new/deep/file").st_mode & 07777) == 0755);
  CHECK_FALSE(fs::exists(w.at("core/b.conf")));
  CHECK_FALSE(w.build().wrote);
}

TEST_CASE("obsolete files and directories are removed, but unmanaged files are not") {
  Writing w;
  w.put("gone/deep/file", "x");
  w.put("half/file", "x");
  w.build();
  w.write("half/notes", "mine");
  w.tree.artifacts.erase("gone/deep/file");
  w.tree.artifacts.erase("half/file");
  CHECK(w.build().changes.removed == Paths{"gone/deep/file", "half/file"});
  CHECK_FALSE(fs::exists(w.at("gone")));
  CHECK(w.read("half/notes") == "mine");
  CHECK_FALSE(fs::exists(w.at("half/file")));
}

TEST_CASE("a manually edited file stops the build, even if it is obsolete") {
  Writing w;
  w.build();
  w.write("core/a.sh", "A\n");
  CHECK(w.refusals() == Paths{"HERD7022 generated file `factual/core/a.sh` was edited manually"});
  w.tree.artifacts.erase("core/a.sh");
  CHECK(w.refusals().size() == 1);
  w.put("core/a.sh", "A\n", true);  // the source now matches the edit, so nothing is lost
  fs::permissions(w.at("core/a.sh"), fs::perms(0755));
  CHECK(w.build().changes.changed == Paths{"herd.manifest.json"});
}

TEST_CASE("a generated file replaced by a symbolic link stops the build") {
  Writing w;
  w.build();
  fs::remove(w.at("top"));
  fs::create_symlink("/etc/passwd", w.at("top"));
  CHECK(w.refusals() == Paths{"HERD7022 generated file `factual/top` was replaced by a symbolic link"});
  w.tree.artifacts.erase("top");
  CHECK(w.refusals().size() == 1);
  fs::remove(w.at("top"));
  fs::remove_all(w.at("core"));
  fs::create_symlink("/etc", w.at("core"));
  CHECK(w.refusals() == Paths{"HERD7023 unmanaged `factual/core` would be overwritten by generated "
                              "`factual/core/a.sh` and 1 more file"});
}

TEST_CASE("an unmanaged file at a generated path stops the build") {
  Writing w;
  w.build();
  w.write("new", "mine");
  w.put("new", "generated");
  CHECK(w.refusals() ==
        Paths{"HERD7023 unmanaged `factual/new` would be overwritten by generated `factual/new`"});
  w.tree.artifacts.erase("new");
  w.put("new/below", "generated");
  CHECK(w.refusals() ==
        Paths{"HERD7023 unmanaged `factual/new` would be overwritten by generated `factual/new/below`"});
  w.tree.artifacts.erase("new/below");
  w.write("dir/notes", "mine");
  w.put("dir", "generated");
  CHECK(w.refusals() ==
        Paths{"HERD7023 unmanaged `factual/dir` would be overwritten by generated `factual/dir`"});
  fs::remove_all(w.at("dir"));
  w.tree.artifacts.erase("dir");
  w.tree.artifacts.erase("core/a.sh");
  w.tree.artifacts.erase("core/b.conf");
  w.write("core/notes", "mine");
  w.put("core", "generated");
  CHECK(w.refusals() ==
        Paths{"HERD7023 unmanaged `factual/core/notes` would be overwritten by generated `factual/core`"});
  w.write("core/others", "mine");
  w.write("core/zebra", "mine");
  CHECK(w.refusals() == Paths{"HERD7023 unmanaged `factual/core/notes` and 2 more files would be overwritten "
                              "by generated `factual/core`"});
}

TEST_CASE("an entry that blocks many files is reported once") {
  Writing w;
  w.build();
  fs::create_directory(w.at("elsewhere"));
  fs::create_symlink("elsewhere", w.at("images"));
  w.put("images/build.sh", "generated");
  w.put("images/web/Dockerfile", "generated");
  CHECK(w.refusals() == Paths{"HERD7023 unmanaged `factual/images` would be overwritten by generated "
                              "`factual/images/build.sh` and 1 more file"});
  w.put("images/web/start.sh", "generated");
  w.write("mine", "mine");
  w.put("mine", "generated");
  CHECK(w.refusals() ==
        Paths{"HERD7023 unmanaged `factual/images` would be overwritten by generated "
              "`factual/images/build.sh` and 2 more files",
              "HERD7023 unmanaged `factual/mine` would be overwritten by generated `factual/mine`"});
}

TEST_CASE("an unmanaged file with the right contents is adopted") {
  Writing w;
  w.build();
  fs::remove(w.at("herd.manifest.json"));
  const auto inode = w.status("top").st_ino;
  const auto outcome = w.build();
  CHECK(outcome.changes.added == Paths{"herd.manifest.json"});
  CHECK(w.status("top").st_ino == inode);
}

TEST_CASE("a directory that has other files but no manifest is refused") {
  Writing w;
  w.write(".git/HEAD", "ref\n");
  w.write("core/notes", "mine");
  w.write("src/main.c", "mine");
  CHECK(w.refusals() == Paths{"HERD7026 `factual` is not a generated directory: it has no manifest, and "
                              "contains `core/notes` and 1 more file"});
  fs::remove(w.at("core/notes"));
  fs::remove(w.at("src/main.c"));
  w.write(".herdc-abc123/0", "left by a killed build");
  w.preview();
  CHECK_FALSE(w.sink().has_errors());
  CHECK(w.build().wrote);
}

TEST_CASE("deleted files and wrong modes are repaired") {
  Writing w;
  w.build();
  fs::remove(w.at("core/a.sh"));
  fs::permissions(w.at("top"), fs::perms(0600));
  fs::permissions(w.at("core/b.conf"), fs::perms(0755));
  const auto outcome = w.build();
  CHECK(outcome.changes.added == Paths{"core/a.sh"});
  CHECK(outcome.changes.changed == Paths{"core/b.conf"});
  CHECK(outcome.changes.modes == Paths{"top"});
  CHECK((w.status("top").st_mode & 07777) == 0644);
  CHECK((w.status("core/b.conf").st_mode & 07777) == 0644);
}

TEST_CASE("a file becomes a directory and a directory a file") {
  Writing w;
  for (const bool has_git : {false, true}) {
    if (has_git) w.write(".git/HEAD", "ref\n");
    w.tree.artifacts.clear();
    w.put("a", "file");
    w.put("b/c/d", "deep");
    w.build();
    w.tree.artifacts.clear();
    w.put("a/x/y", "deep");
    w.put("b", "file");
    CHECK(w.build().wrote);
    CHECK(w.read("a/x/y") == "deep");
    CHECK(w.read("b") == "file");
    fs::remove(w.at("a/x/y"));  // its empty directories are still managed
    w.tree.artifacts.erase("a/x/y");
    w.put("a", "file again");
    w.build();
    CHECK(w.read("a") == "file again");
  }
}

TEST_CASE("a broken manifest: an error, and nothing is removed") {
  Writing w;
  w.build();
  w.tree.artifacts.erase("top");
  w.write("herd.manifest.json",
          R"({"format": 3, "herdc": "1", "entry": "a", "ordinals": {}, "files": {"o": {"../../x": {}}}})");
  CHECK(w.refusals() == Paths{"HERD7024 invalid manifest `factual/herd.manifest.json`: `../../x` is not a "
                              "valid output path: `..` is not a file name"});
  w.write("herd.manifest.json", R"({"format": 7})");
  CHECK(w.refusals().at(0).starts_with("HERD7025"));
  fs::remove(w.at("herd.manifest.json"));
  REQUIRE(::mkfifo(w.at("herd.manifest.json").c_str(), 0600) == 0);
  CHECK(w.refusals().at(0).ends_with("it is not a regular file"));
  fs::remove(w.at("herd.manifest.json"));
  fs::create_symlink("/etc/passwd", w.at("herd.manifest.json"));
  CHECK(w.refusals().at(0).ends_with("it is not a regular file"));
  fs::remove(w.at("herd.manifest.json"));
  w.write("herd.manifest.json", "");
  fs::resize_file(w.at("herd.manifest.json"), std::uintmax_t{2} << 30);
  CHECK(w.refusals().at(0).find("it is larger than") != std::string::npos);
}

TEST_CASE("a listed file is removed only if its digest matches") {
  Writing w;
  w.write("precious", "mine");
  w.write("herd.manifest.json",
          fmt::format(R"({{"format": 3, "herdc": "0.1.0", "entry": "a", "ordinals": {{}}, "files":
    {{"x": {{"precious": {{"mode": "0644", "sha256": "{}"}}}}}}}})",
                      std::string(64, '0')));
  CHECK(w.refusals() == Paths{"HERD7022 generated file `factual/precious` was edited manually"});
  CHECK(w.read("precious") == "mine");
}

TEST_CASE("invalid paths are reported before anything is written") {
  Writing w;
  w.put("../x", "");
  w.put("a/.herdc-stage", "");
  w.put("HERD.manifest.json", "");
  w.put("Core", "");
  const auto found = w.refusals();  // the last: Core and core, HERD.manifest.json and herd.manifest.json
  CHECK(found.size() == 5);
  CHECK(std::count_if(found.begin(), found.end(), [](const auto& f) { return f.starts_with("HERD7021"); }) ==
        3);
  CHECK_FALSE(fs::exists(w.output()));
  Writing named;
  named.tree.name = "../factual";
  CHECK(named.refusals().at(0).starts_with("HERD7020"));
}

TEST_CASE("a hard link to a generated file keeps its contents") {
  Writing w;
  w.build();
  fs::create_hard_link(w.at("top"), w.output() / "other-name");
  w.put("top", "other\n");
  w.build();
  std::ifstream file(w.output() / "other-name");
  CHECK(std::string{std::istreambuf_iterator<char>(file), {}} == "top\n");
}

TEST_CASE("the manifest of a tree can be read before it is built again") {
  Writing w;
  w.facts.ordinals = {{"zookeeper", {{"factual01", 1}}}};
  const auto read = [&] { return output::read_manifest(w.output().string(), "factual", w.sink()); };
  const auto none = read();
  REQUIRE(none);
  CHECK_FALSE(*none);
  w.build();
  const auto manifest = read();
  REQUIRE(manifest);
  REQUIRE(*manifest);
  CHECK((*manifest)->facts.ordinals == w.facts.ordinals);
  fs::remove(w.at("herd.manifest.json"));
  CHECK_FALSE(*read());
  CHECK_FALSE(w.sink().has_errors());
}

TEST_CASE("only stale staging directories are removed") {
  Writing w;
  w.build();
  fs::create_directory(w.at(".herdc-abc123"));
  fs::permissions(w.at(".herdc-abc123"), fs::perms(0700));
  std::ofstream(w.at(".herdc-abc123") / "x") << "x";
  fs::create_directory(w.at(".herdc-notours"));
  fs::create_directory(w.at(".herdc-abc124"));
  fs::permissions(w.at(".herdc-abc124"), fs::perms(0755));
  w.build();
  CHECK_FALSE(fs::exists(w.at(".herdc-abc123")));
  CHECK(fs::exists(w.at(".herdc-notours")));
  CHECK(fs::exists(w.at(".herdc-abc124")));
}

TEST_CASE("an exception during staging propagates and leaves nothing behind") {
  auto root = (fs::temp_directory_path() / "herdc-test-XXXXXX").string();
  REQUIRE(::mkdtemp(root.data()) != nullptr);
  output::Comparison comparison;
  for (int i = 0; i < 2000; ++i) comparison.changes.added.push_back(std::to_string(i));
  const output::Content without_them;
  const auto directory = output::Directory::open(root);
  CHECK_THROWS_AS(output::write_by_journal({*directory, "factual", nullptr, comparison, without_them}),
                  std::out_of_range);
  CHECK(fs::is_empty(root + "/factual"));
  fs::remove_all(root);
}
