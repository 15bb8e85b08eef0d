#include "core/client/dns/copy.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "core/describe/loose_json.hpp"

namespace core::client {
namespace {

std::string copied_text(const boost::json::value& value) {
  return value.is_string() ? std::string(value.get_string()) : "";
}

const boost::json::array& copied_items(const boost::json::value& value) {
  static const boost::json::array none;
  return value.is_array() ? value.get_array() : none;
}

}  // namespace

bool CompleteNamespaces::set(const std::string& namespace_, bool is_complete) {
  return is_complete ? names_.insert(namespace_).second : names_.erase(namespace_) > 0;
}

bool CompleteNamespaces::contains(const std::string& namespace_) const {
  return std::ranges::any_of(names_, [wanted = dns_lower(namespace_)](const std::string& one) {
    return one == "*" || dns_lower(one) == wanted;
  });
}

std::vector<DnsService> CompleteNamespaces::rows() const {
  std::vector<DnsService> out;
  out.reserve(names_.size());
  for (const std::string& name : names_) out.push_back({name, "", {}, true});
  return out;
}

std::string folded_dns_service(const std::string& namespace_, const std::string& name) {
  return dns_lower(namespace_ + '/' + name);
}

std::vector<DnsInstance> decode_dns_instances(const boost::json::array& rows) {
  std::vector<DnsInstance> out;
  for (const boost::json::value& row : rows) {
    DnsInstance& instance = out.emplace_back();
    boost::system::error_code missing;
    instance.host = copied_text(describe::LooseJson(row, "Address").value());
    instance.address =
        dns_address(instance.host, describe::LooseJson(row, "Port").value().to_number<std::uint16_t>(missing));
    instance.fallback = describe::LooseJson(row, "Fallback").value().to_number<std::uint8_t>(missing);
    for (const boost::json::value& tag : copied_items(describe::LooseJson(row, "Tags").value()))
      instance.tags.push_back(dns_lower(copied_text(tag)));
    instance.job = copied_text(describe::LooseJson(row, "JobID").value());
    if (const boost::json::value& via = describe::LooseJson(row, "Via").value(); via.is_string())
      instance.via = Address::parse(via.get_string()).value_or(Address{});
    // Servers before 0.6.0 do not tell them, and a copy omits what is plain.
    const boost::json::value& usual = describe::LooseJson(row, "UsualPorts").value();
    if (!usual.is_array()) instance.usual_ports.push_back(instance.address.port);
    for (const boost::json::value& port : copied_items(usual))
      instance.usual_ports.push_back(port.to_number<std::uint16_t>(missing));
  }
  return out;
}

std::vector<DnsService> decode_dns_services(std::string_view text) {
  const boost::json::value rows = describe::parse_or_null(text);
  std::vector<DnsService> out;
  for (const boost::json::value& row : copied_items(rows))
    out.push_back({copied_text(describe::LooseJson(row, "Namespace").value()),
                   copied_text(describe::LooseJson(row, "ServiceName").value()),
                   decode_dns_instances(copied_items(describe::LooseJson(row, "Instances").value())),
                   describe::LooseJson(row, "Complete").value() == boost::json::value(true)});
  return out;
}

std::string encode_dns_services(const std::vector<DnsService>& services) {
  boost::json::array rows;
  for (const DnsService& service : services) {
    boost::json::array instances;
    for (const DnsInstance& one : service.instances) {
      instances.push_back(boost::json::object{{"Address", one.host},
                                              {"Port", one.address.port},
                                              {"Tags", boost::json::array(one.tags.begin(), one.tags.end())}});
      if (one.via) instances.back().get_object()["Via"] = one.via->is_set() ? one.via->text() : "";
      if (!one.job.empty()) instances.back().get_object()["JobID"] = one.job;
      if (one.usual_ports != std::vector{one.address.port})
        instances.back().get_object()["UsualPorts"] =
            boost::json::array(one.usual_ports.begin(), one.usual_ports.end());
      if (one.fallback != 0) instances.back().get_object()["Fallback"] = one.fallback;
    }
    rows.push_back(boost::json::object{
        {"Namespace", service.namespace_}, {"ServiceName", service.name}, {"Instances", std::move(instances)}});
    if (service.is_complete) rows.back().get_object()["Complete"] = true;
  }
  return boost::json::serialize(rows);
}

}  // namespace core::client
