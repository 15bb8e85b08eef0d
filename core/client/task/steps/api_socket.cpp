#include "core/client/task/steps/api_socket.hpp"

#include <string>
#include <utility>

namespace core::client {
namespace {

// The name is short because Unix socket paths are limited to 107 bytes, and task directories on the host have long
// paths.
constexpr const char* socket_name = "/secrets/api.sock";

class ApiSocket final : public Step {
 public:
  // Most tasks never use the socket, so a failure to open it does not block the start.
  void begin(StepTurn& turn) override {
    is_open_ = true;
    turn.out.emplace_back(world::OpenTaskSocket{turn.key(), path(turn)});
    turn.news.emplace_back(StepDone{});
  }
  void stop(StepTurn& turn) override {
    if (std::exchange(is_open_, false)) turn.out.emplace_back(world::CloseTaskSocket{turn.key(), path(turn)});
  }

 private:
  static std::string path(const StepTurn& turn) { return turn.place.task.name + socket_name; }

  // Stays true between runs of the task. Each run still opens a new socket, because the task may have deleted the
  // socket file.
  bool is_open_ = false;
};

}  // namespace

std::unique_ptr<Step> make_api_socket_step(const StoredStep&) { return std::make_unique<ApiSocket>(); }

}  // namespace core::client
