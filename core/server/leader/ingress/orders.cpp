// Decides when a certificate is ordered, and by whom. The cluster has one order at a time. It is stored before the CA
// hears of it, so neither a crash nor an election makes the attempts more frequent.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/text.hpp"
#include "core/base/utf8.hpp"
#include "core/crypto/certificate.hpp"
#include "core/crypto/pem.hpp"
#include "core/describe/json.hpp"
#include "core/model/serving.hpp"
#include "core/server/leader/ingress/ledger.hpp"

namespace core::server::ingress {
namespace {

constexpr Duration order_timeout = 3min;      // the job gives lego two minutes
constexpr Duration proxy_settling_time = 5s;  // a task that lacks its program has ended by then
constexpr std::size_t max_error_bytes = 600;

bool can_order(const state::State& state, const model::Allocation& alloc) {
  return model::is_serving(alloc, state.node(alloc.node_id).get()) && alloc.task_states.contains("lego");
}

// One bad file would keep HAProxy from loading any certificate.
bool is_usable_pem(const std::string& pem) {
  const auto is_pem_byte = [](char c) {
    return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || std::string_view("0123456789+/=- \n").contains(c);
  };
  const auto key = crypto::private_key_of_pem(pem);
  const auto subject = crypto::subject_of(pem);
  return key && subject && key->public_part().der == subject->public_key && std::ranges::all_of(pem, is_pem_byte);
}

void fail_order(Ledger& ledger, const Record& order, const std::string& error) {
  keyring::Items items = order.items;
  items["alloc"] = "";
  items["error"] = base::valid_utf8(
      fmt::to_string(fmt::join(base::split(error, base::ascii_spaces), " ")).substr(0, max_error_bytes));
  ledger.put(order.row->path, items);
}

void take_result(Ledger& ledger, const std::string& name, const Record& result) {
  const auto item = [&](const char* key) { return describe::from_base64(result.text(key)).value_or(""); };
  const Record& order = ledger.at(path_of("orders", name));
  const std::string pem = item("pem");
  std::string error = pem.empty() ? "lego: " + item("log") : "lego returned no certificate with a matching key";
  if (const auto dates = crypto::certificate_of_pem(pem); dates && is_usable_pem(pem)) {
    const std::int64_t renews = dates->not_after - (dates->not_after - dates->not_before) / 3;
    const Record stored{{{"name", name},
                         {"pem", pem},
                         {"directory", item("directory")},
                         {"renews", std::to_string(renews)},
                         {"expires", std::to_string(dates->not_after)}}};
    ledger.put(path_of("certificates", name), stored.items);
    error = stored.time("renews") <= ledger.now ? "the new certificate is due at once; check the servers' clocks" : "";
  }
  if (error.empty())
    ledger.erase(path_of("orders", name));
  else if (order)
    fail_order(ledger, order, error);
}

// Returns whether an order is under way, or has just ended.
bool follow_orders(Ledger& ledger) {
  bool is_busy = false;
  for (const auto& [path, record] : ledger.records) {
    if (path.starts_with("results/")) {
      const Record& host = ledger.at("hosts" + path.substr(path.find('/')));
      if (host) take_result(ledger, host.text("name"), record);
      ledger.erase(path);
      is_busy = true;
    } else if (path.starts_with("orders/") && !record.text("alloc").empty()) {
      is_busy = true;
      if (ledger.at(path_of("results", record.text("name")))) continue;
      const auto alloc = ledger.state.alloc(record.text("alloc"));
      if (alloc == nullptr || !can_order(ledger.state, *alloc) ||
          ledger.has_come(record.row->modify_time + order_timeout))
        fail_order(ledger, record, fmt::format("allocation {:.8} did not finish the order", record.text("alloc")));
    }
  }
  return is_busy;
}

std::vector<std::string> orderers(Ledger& ledger) {
  std::vector<std::string> out;
  ledger.state.allocs_of_job(own_namespace, own_job, [&](const state::Ref<model::Allocation>& alloc) {
    const auto is_settled = [&](const auto& task) {
      return ledger.has_come(task.second.started_at + proxy_settling_time);
    };
    if (can_order(ledger.state, *alloc) && std::ranges::all_of(alloc->task_states, is_settled))
      out.push_back(alloc->id);
    return true;
  });
  // A drain would cut the order off, and the next attempt has to wait.
  std::ranges::stable_partition(
      out, [&](const std::string& id) { return !ledger.state.node(ledger.state.alloc(id)->node_id)->drain_strategy; });
  return out;
}

}  // namespace

void decide_orders(Ledger& ledger, const std::vector<std::string>& names) {
  if (follow_orders(ledger)) return;
  const Record& settings = ledger.at("settings");
  const std::string directory = settings.text("directory");
  const std::string settings_index = std::to_string(settings.row->modify_index);
  for (const std::string& name : names) {
    const Record& held = ledger.at(path_of("certificates", name));
    const Record& order = ledger.at(path_of("orders", name));
    if (held && held.text("directory") == directory && !ledger.has_come(held.time("renews"))) {
      ledger.erase(path_of("orders", name));  // it was for another CA
      continue;
    }
    const bool is_retry = order.text("settings") == settings_index;
    if (is_retry && !ledger.has_come(retry_time(order))) continue;
    const std::vector<std::string> allocs = orderers(ledger);
    if (allocs.empty()) return;
    // The machines take turns, because one may be unable to reach the CA.
    const auto failures = static_cast<std::size_t>(is_retry ? order.number("attempts") : 0);
    return ledger.put(path_of("orders", name), {{"name", name},
                                                {"attempts", std::to_string(failures + 1)},
                                                {"directory", directory},
                                                {"settings", settings_index},
                                                {"alloc", allocs[failures % allocs.size()]},
                                                {"error", order.text("error")}});
  }
}

}  // namespace core::server::ingress
