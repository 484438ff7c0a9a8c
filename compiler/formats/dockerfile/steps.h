#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace herdc::dockerfile {

/// A questionable operation in a RUN step.
struct Finding {
  enum class Kind {
    piped_download,      ///< The interpreter `subject` runs what `tool` downloads, as in `curl … | sh`.
    unchecked_download,  ///< The file `subject`, downloaded by `tool`, is run before any checksum is
                         ///< verified.
    unpinned_package,    ///< `tool` installs the package `subject` without a version.
    sudo,                ///< `subject` is sudo or doas.
    docker,              ///< `subject` is a container engine that runs a container or creates an image.
  } kind;
  std::string subject;
  std::string tool;
  std::size_t word = 0;  ///< Index of the offending word in the step.
};

/// An analysis of the RUN steps of one stage. It remembers downloads, because a later step may run them.
class Stage {
 public:
  /// Analyzes the next step. `words` is its shell command, split at whitespace.
  std::vector<Finding> run(const std::vector<std::string>& words);

 private:
  std::map<std::string, std::string, std::less<>>
      fetched_;  ///< Maps each unverified file to the program that downloaded it.
};

/// Returns whether a shell command, split at whitespace, verifies a signature or a checksum (SHA-2 or BLAKE).
bool verifies_download(const std::vector<std::string>& words);

/// A shell command that runs a download directly: `curl … | sh` or `sh -c "$(wget …)"`.
struct Download {
  std::string fetcher;      ///< "curl"
  std::string interpreter;  ///< "sh"
  std::size_t word = 0;     ///< Index of the word that contains the fetcher.
};

/// Returns the first piped download in a shell command that is split at whitespace.
/// Downloads that are written to a file first are found by `Stage` instead.
std::optional<Download> piped_download(const std::vector<std::string>& words);

}  // namespace herdc::dockerfile
