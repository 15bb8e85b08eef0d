#include "core/client/task/steps/template_addresses.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/array.hpp>

#include "core/template/sockaddr/address_template.hpp"

namespace core::client {
namespace {

// Returns one row per address, in interface index order. The columns are the interface name, the address, the flags,
// and whether the interface has the default route.
boost::json::value address_rows(const world::HostFingerprinted& host) {
  std::vector<world::NetworkInterface> interfaces = host.interfaces;
  std::ranges::stable_sort(interfaces, {}, &world::NetworkInterface::index);
  boost::json::array out;
  for (const world::NetworkInterface& one : interfaces)
    for (const std::string& address : one.addresses)
      out.push_back(boost::json::array{one.device, address, one.flags.empty() ? std::string("up") : one.flags,
                                       one.device == host.default_interface});
  return out;
}

templates::Value interfaces_in(const boost::json::value& rows) {
  templates::Interfaces out;
  for (const boost::json::value& row : rows.as_array())
    if (const auto subnet = base::Subnet::parse(std::string_view(row.at(1).as_string())))
      out.push_back({std::string(row.at(0).as_string()), subnet->address, subnet->prefix,
                     std::string(row.at(2).as_string()), row.at(3).as_bool()});
  return templates::interfaces_value(out);
}

class AddressesSource final : public TemplateSource {
 public:
  explicit AddressesSource(Changed changed) : changed_(std::move(changed)) {}

  bool serves(const StepTurn&, const templates::Dependency& wanted) const override {
    return wanted.kind == templates::Dependency::Kind::addresses;
  }
  std::expected<Query, std::string> open(StepTurn& turn, const templates::Dependency&) override {
    if (rows_ == nullptr && !call_.has_open())
      call_.send<world::HostFingerprinted>(turn, world::FingerprintHost{}, "the host's network addresses",
                                           [this](StepTurn& next, const world::HostFingerprinted& host) {
                                             rows_ = std::make_shared<const boost::json::value>(address_rows(host));
                                             changed_(next);
                                           });
    return Query{"", interfaces_in};
  }
  Answer answer(StepTurn&, const std::string&) override { return rows_; }
  void close(StepTurn&, const std::string&) override {
    call_.cancel_all();
    rows_.reset();
  }

 private:
  Changed changed_;
  StepCalls call_;
  Answer rows_;
};

}  // namespace

std::unique_ptr<TemplateSource> make_addresses_source(const TemplateSource::Changed& changed) {
  return std::make_unique<AddressesSource>(changed);
}

}  // namespace core::client
