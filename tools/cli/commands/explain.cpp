#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/support/base/regex.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/catalog.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/report/pages.h"

namespace herdc::cli {
namespace {

/// Returns true for a word that is meant as a code, even if it is mistyped: "HERD3001", "herd31", "HRED3001".
bool looks_like_code(const std::string& word) {
  static const Regex code("HERD[0-9].*|[A-Z]{3,5}[0-9]{4}");
  return code.matches(to_upper(word));
}

bool print_page(const std::string& text, Environment& environment) {
  if (const auto code = diagnostics::find_code(text)) {
    environment.out << tools::linked_page_of(*code);
    return true;
  }
  std::vector<std::string> known;
  for (const auto& code : diagnostics::all_codes()) known.push_back(diagnostics::code_text(code));
  report_fatal(fmt::format("unknown diagnostic code `{}`", text), environment);
  if (const auto near = did_you_mean(to_upper(text), known).text; !near.empty()) {
    environment.err << fmt::format("  help: {}\n", near);
  }
  return false;
}

bool contains_all(std::string_view text, const std::vector<std::string>& keywords) {
  return std::ranges::all_of(keywords, [lower = to_lower(text)](const std::string& keyword) {
    return lower.find(to_lower(keyword)) != std::string::npos;
  });
}

/// Lists the pages that contain all `keywords`, ignoring case. Matches in the title come first.
int search_pages(const std::vector<std::string>& keywords, Environment& environment) {
  std::string by_title, by_body;
  for (const auto& code : diagnostics::all_codes()) {
    if (const auto title = tools::title_of(code); contains_all(tools::page_of(code), keywords)) {
      (contains_all(title, keywords) ? by_title : by_body) += title + "\n";
    }
  }
  if (by_title.empty() && by_body.empty()) {
    return report_fatal(
        fmt::format("no diagnostic matches `{}`; run `herdc explain` to list all codes", join(keywords, " ")),
        environment);
  }
  environment.out << by_title << by_body;
  return exit_success;
}

}  // namespace

int run_explain(const Options& options, Environment& environment) {
  if (std::ranges::none_of(options.codes, looks_like_code)) return search_pages(options.codes, environment);
  bool all_known = true;
  for (const auto& code : options.codes) all_known &= print_page(code, environment);
  return all_known ? exit_success : exit_fatal;
}

}  // namespace herdc::cli
