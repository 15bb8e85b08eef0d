#include "io-real/host/supervisor/supervisor_spec.hpp"

#include <unistd.h>

#include "io-real/host/system/packed.hpp"

namespace io_real::host {

std::string encode_spec(const SupervisorSpec& spec) { return pack(spec); }
std::optional<SupervisorSpec> decode_spec(std::string_view bytes) { return unpack<SupervisorSpec>(bytes); }
std::string format_report(const StartReport& report) { return pack(report); }
std::optional<StartReport> parse_report(std::string_view text) { return unpack<StartReport>(text); }

std::optional<StartReport> read_start_report(int pipe) {
  char bytes[64 * 1024];
  const auto count = ::read(pipe, bytes, sizeof bytes);  // one write, no longer than a pipe
  return parse_report({bytes, count > 0 ? static_cast<std::size_t>(count) : 0});
}

}  // namespace io_real::host
