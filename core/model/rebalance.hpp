// A rebalance: the moves that restore spread and affinities, and their progress. Level 4.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

namespace core::model {

enum class MoveStatus { pending, moving, complete, skipped, failed };
BOOST_DESCRIBE_ENUM(MoveStatus, pending, moving, complete, skipped, failed)

struct RebalanceMove {
  std::string namespace_{};
  std::string job_id{};
  std::uint64_t job_modify_index = 0;  // of the job that the move was planned for
  std::string task_group{};
  std::string alloc_name{};
  std::string alloc_id{};  // empty until the move begins, if an earlier move creates the allocation
  std::string from_node_id{};
  std::string from_node_name{};
  std::string to_node_id{};
  std::string to_node_name{};
  std::string improves{};  // "spread", "affinity" or "spread and affinity"
  MoveStatus status = MoveStatus::pending;
  std::string status_description{};

  bool is_open() const { return status == MoveStatus::pending || status == MoveStatus::moving; }
};
BOOST_DESCRIBE_STRUCT(RebalanceMove, (),
                      (namespace_, job_id, job_modify_index, task_group, alloc_name, alloc_id, from_node_id,
                       from_node_name, to_node_id, to_node_name, improves, status, status_description))

enum class RebalanceStatus { running, complete, halted, cancelled };
BOOST_DESCRIBE_ENUM(RebalanceStatus, running, complete, halted, cancelled)

struct Rebalance {
  std::string id{};
  RebalanceStatus status = RebalanceStatus::running;
  std::string status_description{};
  std::vector<RebalanceMove> moves{};  // a move may need the room that earlier ones free
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;

  bool is_running() const { return status == RebalanceStatus::running; }
};
BOOST_DESCRIBE_STRUCT(Rebalance, (), (id, status, status_description, moves, create_index, modify_index))

}  // namespace core::model
