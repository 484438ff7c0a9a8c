#include <fmt/format.h>

#include <ostream>

#include "compiler/pipeline/compile.h"
#include "compiler/support/base/text.h"
#include "tools/cli/commands.h"
#include "tools/cli/help.h"

namespace herdc::cli {
namespace {

constexpr std::string_view introduction = R"(.SH DESCRIPTION
\fBherdc\fR runs containers on your own servers. It checks a declarative definition of the hosts, images and services,
and compiles it into Dockerfiles, \fBdocker run\fR scripts, and configuration for proxies and schedulers. The generated
files are meant to be reviewed and committed. \fBherdc deploy\fR applies them over SSH, and rolls back what fails.
.PP
\fBherdc check\fR, \fBherdc build\fR and \fBherdc plan\fR do not use the network.
)";

constexpr std::string_view closing_sections = R"(.SH EXIT STATUS
.TP
.B 0
Success.
.TP
.B 1
Errors, test failures or differences were reported, or a deployment failed or was declined.
.TP
.B 2
The command could not run, for example because of an invalid option or an I/O error.
.TP
.B 130
\fBdeploy\fR, \fBstatus\fR or \fBlogs\fR was interrupted.
.SH ENVIRONMENT
.TP
.B NO_COLOR
Disables color unless \fB\-\-color=always\fR is given.
.SH FILES
.TP
.I cluster.herd
The entry file of a project.
.TP
.I herd.lock
Pinned image digests, package checksums, host ordinals and node ports. Written by herdc; commit it.
.TP
.I herd.toml
Optional defaults for \fBherdc check\fR.
.TP
.I generated/CLUSTER/
The generated files of a cluster.
.TP
.I $XDG_CACHE_HOME/herdc, ~/.cache/herdc
The build cache, and the digests of the files in build contexts. Safe to delete.
.TP
.I $XDG_STATE_HOME/herdc, ~/.local/state/herdc
The sources of your last deployments, for \fBherdc rollback\fR, the audits that images have passed,
and the Compose projects of \fBherdc up\fR.
.TP
.I /usr/share/doc/herdc/docs/
The manual, which messages refer to as \fIdocs/\fR. Start with \fIindex.md\fR.
The tarball installs it below \fI/usr/local\fR.
.SH EXAMPLES
.EX
herdc init shop && cd shop
herdc deploy
herdc status
herdc plan \-\-from main
herdc explain HERD3001
.EE
)";

/// Escapes `text` for roff, where a leading `.` or `'` starts a request and a bare `-` may become a
/// typographic hyphen.
std::string escaped(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (c == '\\') {
      result += "\\e";
    } else if (c == '-') {
      result += "\\-";
    } else {
      result += c;
    }
  }
  return result.starts_with('.') || result.starts_with('\'') ? "\\&" + result : result;
}

std::string heading(const OptionUsage& option) {
  std::vector<std::string> names;
  for (const auto& name : option.names) names.push_back(fmt::format("\\fB{}\\fR", escaped(name)));
  const auto value = option.value.empty() ? "" : fmt::format("\\fI{}\\fR", escaped(option.value));
  return join(names, ", ") + (names.empty() || value.empty() ? "" : " ") + value;
}

std::string section(const CommandUsage& command) {
  auto text = fmt::format(".SS herdc {}\n{}\n", command.name, escaped(command.summary));
  for (const auto& option : command.options) {
    text += fmt::format(".TP\n{}\n{}\n", heading(option), escaped(describe(option)));
  }
  if (!command.footer.empty()) text += fmt::format(".PP\n.nf\n{}\n.fi\n", escaped(command.footer));
  return text;
}

std::string manual_page(const std::vector<CommandUsage>& commands) {
  auto text = fmt::format(".TH HERDC 1 \"\" \"herdc {}\" \"User Commands\"\n", pipeline::version());
  text += ".SH NAME\nherdc \\- infrastructure-as-code compiler for containers on your own servers\n";
  text += ".SH SYNOPSIS\n.B herdc\n.I COMMAND\n.RI [ OPTION ...]\n.RI [ FILE ]\n";
  text += introduction;
  text += ".SH COMMANDS\n";
  for (const auto& command : commands) text += section(command);
  text += closing_sections;
  return text;
}

}  // namespace

int run_man(const Options&, Environment& environment) {
  environment.out << manual_page(usage());
  return exit_success;
}

}  // namespace herdc::cli
