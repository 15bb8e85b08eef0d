#include "core/client/task/steps/api_socket.hpp"

#include <string>
#include <utility>

namespace core::client {
namespace {

// Short, because an address of this kind holds 107 bytes, and tasks that share the host's folders have a long way
// there.
constexpr const char* socket_name = "/secrets/api.sock";

class ApiSocket final : public Step {
 public:
  // Most tasks never use it: if it fails, they start all the same.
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

  bool is_open_ = false;  // also between two runs of the task; the next one may have removed the file, so gets another
};

}  // namespace

std::unique_ptr<Step> make_api_socket_step(const StoredStep&) { return std::make_unique<ApiSocket>(); }

}  // namespace core::client
