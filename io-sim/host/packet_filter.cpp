#include "io-sim/host/packet_filter.hpp"

#include <algorithm>

#include "core/base/text.hpp"
#include "io-sim/world.hpp"

namespace io_sim {
namespace {

std::string namespace_of_program(const core::world::RunProgram& program) {
  constexpr std::string_view flag = "--net=";
  return program.argv[2].starts_with(flag) ? program.argv[2].substr(flag.size()) : "";
}

}  // namespace

bool PacketFilter::is_nft(const core::world::RunProgram& program) {
  return !program.inside && program.argv.size() >= 4 && program.argv.end()[-3] == "nft";
}

bool PacketFilter::has_namespace(const std::string& path) const {
  const std::string name = path.substr(path.rfind('/') + 1);
  const auto& groups = link_.world().host(link_.node()).networks();
  if (const auto group = groups.find(name); group != groups.end()) return group->second.has_namespace;
  const Engine* const engine = link_.world().engine(link_.node());
  return engine != nullptr && engine->containers().contains(name) && engine->containers().at(name).runs();
}

core::world::ProgramRan PacketFilter::run(const core::world::RunProgram& program) {
  const std::string network = namespace_of_program(program);
  core::world::ProgramRan out{.token = program.token};
  if (!network.empty() && !has_namespace(network))
    return {.token = program.token, .exit_code = 1, .errors = "nsenter: cannot open " + network};
  if (network.empty()) {
    closed_.clear();
    has_failed_to_close_ = false;
  }
  for (const std::string& line : core::base::split<std::string>(program.input, "\n")) {
    const std::vector<std::string> words = core::base::split<std::string>(line, " ,");
    if (line.starts_with("add rule inet nomad_ports ports th dport ") && line.ends_with(" drop"))
      closed_.insert(core::base::parse_number<std::uint16_t>(words[7]).value());
    if (network.empty()) continue;
    Table& table = tables_[network];
    if (line == "list chains ip")
      for (const auto& [name, targets] : table.chains) out.output += "\tchain " + name + " {\n\t}\n";
    if (line.starts_with("flush chain ")) table.chains[words.back()].clear();
    if (line.starts_with("add element ip nomad_services services ")) table.services[words[6]] = words[9];
    if (!line.contains(" dnat ") || !table.chains.at(words[4]).empty()) continue;
    for (std::size_t at = 1; at + 1 < words.size(); ++at)
      if (words[at] == ".")
        table.chains.at(words[4]).push_back(core::Address::parse(words[at - 1] + ':' + words[at + 1]).value());
  }
  return out;
}

void PacketFilter::on(const core::world::RunProgram& program) {
  if (!is_nft(program)) return;
  const auto fail = [this, program](const std::string& why, core::world::ErrorCode code) {
    has_failed_to_close_ = has_failed_to_close_ || namespace_of_program(program).empty();
    return core::world::ProgramRan{.token = program.token, .error = why, .code = code};
  };
  if (link_.lacks_descriptors())
    return link_.tell(fail("pipe: too many open files", core::world::ErrorCode::no_resources), link_.file_time());
  link_.call({.service = Service("namespaces"),
              .token = program.token,
              .takes = link_.program_time(),
              .timeout = program.timeout,
              .done_at_its_end = true,
              .serve = [this, program] { return run(program); },
              .fail = [fail](const CallFailure& failure) { return fail(failure.text(), failure.code()); }});
}

void PacketFilter::lose_power() {
  tables_.clear();
  closed_.clear();
}

std::vector<core::Address> PacketFilter::targets(const std::string& network, const core::Address& address) const {
  const auto table = tables_.find(network);
  if (table == tables_.end() || !table->second.services.contains(address.ip_text())) return {};
  return table->second.chains.at(table->second.services.at(address.ip_text()));
}

}  // namespace io_sim
