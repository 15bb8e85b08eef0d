// The form in which a client keeps its copy of the services outside its own memory: on its disk, and in its standby.
//
//   [{"Namespace": "default", "ServiceName": "db", "Instances": [{"Address": "10.0.0.5", "Port": 5432, "Tags": []}]}]
//
// An instance may also have "JobID", "UsualPorts", "Via" and "Fallback".
// Agents of other releases read it too. In a list of changes, a service without instances is removed.
//
// A row without a name says whether the copy has every service of its namespace, which may be "*":
//
//   {"Namespace": "default", "ServiceName": "", "Instances": [], "Complete": true}
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>

#include "core/client/dns/zone.hpp"

namespace core::client {

struct DnsService {
  std::string namespace_;
  std::string name;
  std::vector<DnsInstance> instances;
  bool is_complete = false;  // only in a row without a name
};

/// The namespaces of which a copy has every service. There, a name that it lacks does not exist.
class CompleteNamespaces {
 public:
  /// Returns whether that is a change.
  bool set(const std::string& namespace_, bool is_complete);
  bool contains(const std::string& namespace_) const;
  /// The rows for a whole copy.
  std::vector<DnsService> rows() const;

 private:
  std::set<std::string> names_;
};

/// The same for all spellings of a name.
std::string folded_dns_service(const std::string& namespace_, const std::string& name);
/// Also reads the rows of /v1/service/NAME.
std::vector<DnsInstance> decode_dns_instances(const boost::json::array& rows);
/// Damaged text gives no services.
std::vector<DnsService> decode_dns_services(std::string_view text);
std::string encode_dns_services(const std::vector<DnsService>& services);

}  // namespace core::client
