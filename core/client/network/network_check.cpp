#include "core/client/network/network_check.hpp"

#include "core/client/network/cni_host.hpp"
#include "core/client/network/transparent_proxy.hpp"
#include "core/describe/loose_json.hpp"

namespace core::client {
namespace {

// Returns true if the plugin reported a broken network. Error codes below 100 are reserved by the CNI specification
// and, except for "unknown container", mean only that the call failed.
bool reports_fault(const world::ProgramRan& ran) {
  constexpr std::int64_t unknown_container = 3;
  constexpr std::int64_t first_of_plugins = 100;
  if (!ran.error.empty() || ran.exit_code == 0) return false;
  const boost::json::value said = describe::parse_or_null(ran.output);
  const boost::json::value* const code = said.is_object() ? said.get_object().if_contains("code") : nullptr;
  return code != nullptr && code->is_int64() &&
         (code->get_int64() == unknown_container || code->get_int64() >= first_of_plugins);
}

}  // namespace

NetworkCheck::NetworkCheck(Turn& turn, Calls& calls, const CniHost& cni, CniNetwork network, CniAttachment attachment)
    : cni_(cni), calls_(calls), network_(std::move(network)), attachment_(std::move(attachment)) {
  if (network_.can_check && cni_.can_check()) ask(turn, 0);
}

void NetworkCheck::ask(Turn& turn, std::size_t plugin) {
  if (plugin == network_.plugins.size()) return;
  // Some consul-cni releases return an error for every CHECK.
  if (network_.type(plugin) == consul_cni_plugin) return ask(turn, plugin + 1);
  const std::string file = cni_.plugin(network_.type(plugin));
  if (file.empty()) return;
  world::RunProgram program = cni_call(CniCommand::check, network_, plugin, attachment_, file, cni_.search_path());
  program.env["PATH"] = cni_.program_path();
  send<world::ProgramRan>(turn, calls_, std::move(program),
                          file + " to check the network of allocation " + attachment_.alloc_id,
                          [this, plugin](Turn& next, const world::ProgramRan& ran) {
                            if (!reports_fault(ran))
                              ask(next, plugin + 1);
                            else
                              fault_ = cni_answer(CniCommand::check, network_.type(plugin), ran).error();
                            next.tell(AllocProgressed{attachment_.alloc_id});
                          });
}

}  // namespace core::client
