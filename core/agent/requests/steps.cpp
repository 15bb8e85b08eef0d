#include "core/agent/requests/steps.hpp"

#include <charconv>
#include <utility>

#include "core/agent/world_calls.hpp"
#include "core/wire/rpc/volume_call.hpp"

namespace core::agent {
namespace {

constexpr const char* reset_file = "acl-bootstrap-reset";
constexpr std::uint64_t longest_host_file = 1 << 20;

// Returns 0 if the reset file is missing or does not contain a number.
std::uint64_t reset_index_in(Turn& turn, const world::DirectoryRead& read) {
  std::uint64_t index = 0;
  for (const world::FileContents& file : read.files) {
    if (file.name != reset_file) continue;
    const char* const end = file.bytes.data() + file.bytes.size();
    if (std::from_chars(file.bytes.data(), end, index).ec != std::errc{}) index = 0;
    turn.log(world::LogLevel::warn, "acl", "found an ACL bootstrap reset file",
             {{"file", std::string("server/") + reset_file}, {"reset_index", std::to_string(index)}});
  }
  return index;
}

}  // namespace

void Steps::on(Turn& turn, const Routed<api::CallNode>& routed) {
  api::CallNode& what = routed.what;
  ask_agent(
      turn, routed.request, std::move(what.next), "a volume operation on node " + what.node_id,
      {.request = {.method = "PUT", .target = std::string(wire::rpc::volume_call_target), .body = std::move(what.body)},
       .node_id = what.node_id});
}

void Steps::on(Turn& turn, const Routed<api::ReadInRegion>& routed) {
  api::ReadInRegion& what = routed.what;
  ask_agent(
      turn, routed.request, std::move(what.next), "a read in another region",
      {.request = {
           .method = "GET", .target = std::move(what.target), .headers = {{"x-nomad-token", std::move(what.secret)}}}});
}

void Steps::ask_agent(Turn& turn, ApiRequest& request, std::shared_ptr<const api::NextStep> next, std::string what,
                      ApiRequest question) {
  if (open_questions_ >= max_waiting_requests)
    return replies_.fail(turn, request.caller, 429, "too many operations are waiting for other agents");
  ++open_questions_;
  request.request.next = std::move(next);
  question.asked = turn.now.instant;
  question.caller = local_caller(
      turn, calls_, std::move(what), [this, waiting = std::move(request)](Turn& later, LocalAnswer& answer) mutable {
        --open_questions_;
        waiting.request.step_status = static_cast<std::uint16_t>(answer.reply.status);
        waiting.request.step_found_no_path = code_of(answer.reply) == wire::rpc::FailureCode::no_path_to_node;
        waiting.request.step_result = wire::rpc::result_of(std::move(answer.reply));
        later.route(std::move(waiting));
      });
  turn.route(std::move(question));
}

// Let the HTTP call time out first, because its error is more specific.
void Steps::on(Turn& turn, const Routed<api::FetchDocument>& routed) {
  const Duration limit = routed.what.call.timeout + host_timeout;
  ask(turn, calls_, std::move(routed.what.call), limit,
      [waiting = std::move(routed.request), key = std::move(routed.what.key)](Turn& later,
                                                                              world::HttpAnswered& answer) mutable {
        waiting.request.fetched.insert_or_assign(key, std::move(answer));
        later.route(std::move(waiting));
      });
}

void Steps::on(Turn& turn, const Routed<api::ReadResetIndex>& routed) {
  ask(turn, calls_, world::ReadDirectory{{}, "server"}, host_timeout,
      [this, waiting = std::move(routed.request)](Turn& later, const world::DirectoryRead& read) mutable {
        // A failed read does not mean that the file is absent.
        if (!read.error.empty())
          return replies_.fail(later, waiting.caller, 500, "failed to check for the ACL reset file: " + read.error);
        waiting.request.reset_index = reset_index_in(later, read);
        later.route(std::move(waiting));
      });
}

void Steps::on(Turn& turn, const Routed<api::ReadHostFile>& routed) {
  world::ReadTaskFile wanted;
  wanted.path = routed.what.path;
  wanted.limit = longest_host_file;
  wanted.on_host = true;
  ask(turn, calls_, std::move(wanted), host_timeout,
      [waiting = std::move(routed.request), path = routed.what.path](Turn& later, world::TaskFileRead& read) mutable {
        auto& file = waiting.request.host_files[path];
        file = std::move(read.bytes);
        if (!read.error.empty()) file = std::unexpected(std::move(read.error));
        later.route(std::move(waiting));
      });
}

}  // namespace core::agent
