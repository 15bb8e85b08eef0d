// The log messages that code recognises: Raft's metrics count some, and the simulator's rules and coverage points look
// for the others. Many are Nomad's own words, which operators' scripts match too.
#pragma once

#include "core/base/phrase.hpp"

namespace core::log_line {

inline constexpr const char* heartbeat_timeout = "heartbeat timeout reached, starting election";
inline constexpr const char* quorum_missed = "failed to contact quorum of nodes, stepping down";
inline constexpr const char* disk_stalled = "the disk is not responding, stepping down";
inline constexpr const char* invalid_message = "ignoring an invalid Raft message";
inline constexpr const char* malformed_entries = "refusing a malformed AppendEntries";
inline constexpr const char* malformed_snapshot = "refusing a malformed InstallSnapshot";
inline constexpr const char* committed_entry_kept = "refusing to replace a committed entry";
inline constexpr const char* transfer_started = "starting leadership transfer";
/// The gap is "FILE at offset NUMBER".
inline constexpr base::Phrase torn_write{"truncating {} to remove a torn, unacknowledged write"};

inline constexpr base::Phrase member_suspected{"memberlist: Suspect {} has failed, no acks received"};
inline constexpr base::Phrase rumour_refuted{"memberlist: Refuting {}"};
/// In these three, the gap is "NAME ADDRESS".
inline constexpr base::Phrase member_joined{"serf: EventMemberJoin: {}"};
inline constexpr base::Phrase member_left{"serf: EventMemberLeave: {}"};
inline constexpr base::Phrase member_failed{"serf: EventMemberFailed: {}"};

inline constexpr const char* server_promoted = "Promoting server";
inline constexpr const char* dead_server_removed = "removing dead server";
inline constexpr const char* plan_rejected = "plan for node rejected";
inline constexpr const char* plan_broken = "internal error: plan refused";
inline constexpr const char* foreign_server =
    "a server of another cluster has joined this region's gossip pool. The clusters exchange no state, and both keep "
    "their jobs. To add that server to this cluster, stop it, move its `server` directory away and restart it. To keep "
    "the clusters separate, correct the join addresses on that server or this one";
inline constexpr const char* twin_agents =
    "two agents run under one node ID because a client's data directory was copied. The first keeps the ID, and the "
    "other registers as a new node or, in a managed cluster, exits";

inline constexpr const char* process_paused = "the process was paused or busy; timeouts were extended";
inline constexpr const char* exec_ended = "task exec session ended";
inline constexpr const char* stopped_for_silence = "stopping allocation: no server contact within stop_on_client_after";
/// Its fields are "alloc_id", "task", "type", "msg" (the event's display message) and "failed".
inline constexpr const char* task_event = "Task event";

}  // namespace core::log_line
