#pragma once

#include <CLI/CLI.hpp>

#include "tools/cli/options.h"

/// The option definitions that options.cpp and remote_options.cpp share.
namespace herdc::cli {

/// Accepts only the given values.
CLI::Validator one_of(const std::vector<std::string>& words);
/// Adds a repeatable option that takes comma-separated names.
CLI::Option* add_names(CLI::App& app, const char* name, const char* value, std::vector<std::string>& names,
                       const char* help);

/// Each adds options that several commands have.
void add_color(CLI::App& app, Options& options);
void add_limits(CLI::App& app, Options& options);
void add_choices(CLI::App& app, Options& options);
void add_data_changes(CLI::App& app, Options& options);
void add_ssh_options(CLI::App& app, Options& options);

/// Each adds the options of one command.
void add_deploy(CLI::App& app, Options& options);
void add_rollback(CLI::App& app, Options& options);
void add_history(CLI::App& app, Options& options);
void add_exec(CLI::App& app, Options& options);
void add_restart(CLI::App& app, Options& options);
void add_stop(CLI::App& app, Options& options);
void add_drain(CLI::App& app, Options& options);
void add_undrain(CLI::App& app, Options& options);
void add_reboot(CLI::App& app, Options& options);
void add_reinstall(CLI::App& app, Options& options);
void add_status(CLI::App& app, Options& options);
void add_alerts(CLI::App& app, Options& options);
void add_logs(CLI::App& app, Options& options);
void add_run(CLI::App& app, Options& options);
void add_secret(CLI::App& app, Options& options);
void add_up(CLI::App& app, Options& options);
void add_down(CLI::App& app, Options& options);

}  // namespace herdc::cli
