#pragma once

#include "tools/cli/options.h"

/// The entry points of the program and of its commands. An exit status is 0 for success, 1 if errors or
/// differences were reported, and 2 if the command could not run.
namespace herdc::cli {

/// Runs herdc with the given command-line arguments, excluding the program name. Returns the exit status.
int run(const std::vector<std::string>& arguments, Environment& environment);

// Each function below runs one command, prints its output to `environment` and returns the exit status.
int run_alerts(const Options& options, Environment& environment);
int run_audit(const Options& options, Environment& environment);
int run_blame(const Options& options, Environment& environment);
int run_build(const Options& options, Environment& environment);
int run_check(const Options& options, Environment& environment);
int run_completion(const Options& options, Environment& environment);
int run_deploy(const Options& options, Environment& environment);
int run_down(const Options& options, Environment& environment);
int run_drain(const Options& options, Environment& environment);
int run_exec(const Options& options, Environment& environment);
int run_explain(const Options& options, Environment& environment);
int run_fmt(const Options& options, Environment& environment);
int run_graph(const Options& options, Environment& environment);
int run_history(const Options& options, Environment& environment);
int run_import(const Options& options, Environment& environment);
int run_init(const Options& options, Environment& environment);
int run_job(const Options& options, Environment& environment);
int run_lineage(const Options& options, Environment& environment);
int run_lock(const Options& options, Environment& environment);
int run_logs(const Options& options, Environment& environment);
int run_lsp(const Options& options, Environment& environment);
int run_man(const Options& options, Environment& environment);
int run_plan(const Options& options, Environment& environment);
int run_reboot(const Options& options, Environment& environment);
int run_reference(const Options& options, Environment& environment);
int run_restart(const Options& options, Environment& environment);
int run_rollback(const Options& options, Environment& environment);
int run_secret(const Options& options, Environment& environment);
int run_start(const Options& options, Environment& environment);
int run_stop(const Options& options, Environment& environment);
int run_status(const Options& options, Environment& environment);
int run_test(const Options& options, Environment& environment);
int run_undrain(const Options& options, Environment& environment);
int run_up(const Options& options, Environment& environment);
/// Runs `herdc lock --built`.
int run_lock_built(const Options& options, Environment& environment);
/// Runs `herdc init --ci` for a project that exists.
int run_init_ci(const Options& options, Environment& environment);
/// Runs `herdc lock --outdated`.
int run_lock_outdated(const Options& options, Environment& environment);

/// Runs `herdc lock --release`.
int run_lock_release(const Options& options, Environment& environment);
/// Runs `herdc check --survive` for `options.file`.
int run_survive(const Options& options, Environment& environment);

/// Returns the shells that `herdc completion` supports.
std::vector<std::string> shells();

}  // namespace herdc::cli
