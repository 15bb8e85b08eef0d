#include "io-sim/engine/execs.hpp"

#include <utility>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace io_sim::engine {

// Without a terminal, output has a frame header: the stream ID, three zero bytes and a big-endian length.
std::string Execs::Exec::framed(const std::string& output) const {
  if (tty || output.empty()) return output;
  std::string out{1, 0, 0, 0};
  for (const unsigned shift : {24U, 16U, 8U, 0U}) out += static_cast<char>(output.size() >> shift);
  return out + output;
}

Reply Execs::create(const Request& request, bool task_is_healthy) {
  const boost::json::object body = boost::json::parse(request.call.body).as_object();
  const std::string id = "e" + std::to_string(++last_id_);
  execs_[id] = {run_command(texts_of(body, "Cmd"), task_is_healthy), body.contains("Tty") && body.at("Tty") == true};
  return {201, boost::json::serialize(boost::json::object{{"Id", id}})};
}

std::vector<Reply> Execs::answer(const Request& request, const std::string& id, const std::string& what) {
  const auto found = execs_.find(id);
  if (found == execs_.end()) return {refusal(404, "No such exec instance: " + id)};
  const Exec exec = found->second;
  if (what == "/resize") return {Reply{}};
  if (what == "/json") {
    execs_.erase(found);
    return {Reply{200, boost::json::serialize(boost::json::object{{"ExitCode", exec.command.exit_code}})}};
  }
  const std::string output = exec.framed(exec.command.output);
  if (!request.call.both_ways) return {Reply{200, output, exec.command.takes}};
  std::vector<Reply> pieces{Reply{.more = true}};
  if (!output.empty()) pieces.push_back({.body = output, .more = true});
  if (exec.command.copies_input)
    attached_.emplace(request.call.call, exec);
  else
    pieces.push_back({.after = exec.command.takes});
  return pieces;
}

std::vector<Reply> Execs::take(const core::world::SendToEngine& input) {
  const auto found = attached_.find(input.call);
  if (found == attached_.end()) return {};
  const bool by_key = found->second.tty && input.bytes.ends_with('\x04');
  const std::string bytes = input.bytes.substr(0, input.bytes.size() - (by_key ? 1 : 0));
  std::vector<Reply> pieces;
  if (!bytes.empty()) pieces = {Reply{.more = true}, Reply{.body = found->second.framed(bytes), .more = true}};
  if (!input.ends && !by_key) return pieces;
  attached_.erase(found);
  pieces.emplace_back();
  return pieces;
}

std::vector<core::world::EngineCallId> Execs::cancel_all() {
  std::vector<core::world::EngineCallId> calls;
  for (const auto& [call, exec] : std::exchange(attached_, {})) calls.push_back(call);
  return calls;
}

}  // namespace io_sim::engine
