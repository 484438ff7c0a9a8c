#pragma once

#include "tools/deploy/planner/draft.h"

/// Plans `--move`, `--restore` and `--delete-old-copy`, and keeps services off the copies that those leave.
/// runtime/deploy/moves.sh describes the order of a move, and the states of a volume.
namespace herdc::deploy {

// --- data_moves.cpp ---

/// Sets `Draft::moves` to those of the pending `previous` blocks, --move and --restore, and adds their
/// volumes to `Draft::moved`. Refuses a move that is ambiguous or incomplete.
void find_moves(Draft& draft);

/// Adds the steps that prepare the moves, and adapts those of their services.
void plan_moves(Draft& draft);

/// Returns the services whose data moves, and all that they wait for. Any other one may be a client, which
/// must keep the old address until the move has succeeded.
Names moving_services(const Draft& draft);

/// Inserts the switch of each move before the first update of one of its services.
std::vector<Stage> insert_switches(std::vector<Stage> stages, const Draft& draft);

// --- old_copies.cpp ---

/// Returns the state of a storage on a host, or null if it is an ordinary volume.
const VolumeReport* state_of(const Draft& draft, const std::string& host, const std::string& storage);

/// Returns whether a line of `host` is either side of a move that is committed, but can still be undone.
bool is_unfinished(const Draft& draft, const std::string& host, const VolumeReport& line);

/// Returns whether `volume` was restored on another host while `host` was lost.
bool was_restored_without(const Draft& draft, const std::string& host, const std::string& volume);

/// Returns the services with a container on `host` that mounts one of `storage`, in start order.
std::vector<std::string> users_of(const Draft& draft, const std::string& host, const Names& storage);

/// Returns the note for a host that keeps old or incomplete copies of `volumes`.
std::string describe_unused_copies(const Names& volumes);

/// Adds to `Draft::moved` the volumes that earlier deployments have taken to where the source declares them.
void find_finished_moves(Draft& draft);

/// Adds the steps that mark the copies on a lost host that has returned, and those that delete old copies.
/// Allows the removal of the containers that used them. Refuses to start a service on an invalid copy.
void plan_old_copies(Draft& draft);

}  // namespace herdc::deploy
