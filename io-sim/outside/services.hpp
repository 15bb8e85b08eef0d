// The external services that an agent calls. Each can be slow or fail. Scenario keys and faults are generated for every
// row of the `services` table.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

namespace io_sim {

struct ServiceRow {
  std::string_view name;   // the key in scenario files
  std::string_view title;  // the display name in stories
  /// Whether an in-flight request still executes after the agent exits or cancels. False for work done by the agent's
  /// own threads and child processes.
  bool outlives_agent = false;
};

inline constexpr std::array services{
    ServiceRow{"engine", "the container engine", true},
    ServiceRow{"registry", "the image registry"},
    ServiceRow{"cni", "the CNI plugins"},
    ServiceRow{"csi", "the CSI plugins"},
    ServiceRow{"consul", "Consul", true},
    ServiceRow{"vault", "Vault", true},
    ServiceRow{"secrets", "the external secret providers"},
    ServiceRow{"dns", "the name servers"},
    ServiceRow{"identity", "the identity providers and other sites", true},
    ServiceRow{"artifacts", "the artifact servers"},
    ServiceRow{"files", "the folders and files of tasks"},
    ServiceRow{"namespaces", "the kernel's network namespaces"},
    ServiceRow{"metadata", "the cloud's metadata service"},
    ServiceRow{"plugins", "the driver and device plugins", true},
    ServiceRow{"dns_port", "the port of the DNS server"},
};

/// Refers to a row of the `services` table. Constructing it from an unknown name is a compile error.
class Service {
 public:
  consteval Service(const char* name) : place_(find(name).value().place_) {}  // NOLINT(google-explicit-constructor)
  static constexpr Service at(std::size_t place) { return Service(place, 0); }
  static constexpr std::optional<Service> find(std::string_view name) {
    for (std::size_t place = 0; place < services.size(); ++place)
      if (services[place].name == name) return at(place);
    return std::nullopt;
  }
  constexpr const ServiceRow& row() const { return services[place_]; }
  friend constexpr bool operator==(Service, Service) = default;

 private:
  constexpr Service(std::size_t place, int /*by_place*/) : place_(place) {}
  std::size_t place_;
};

}  // namespace io_sim
