#include "io-real/host/supervisor/supervisor_spec.hpp"

#include "io-real/host/system/packed.hpp"

namespace io_real::host {

std::string encode_spec(const SupervisorSpec& spec) { return pack(spec); }
std::optional<SupervisorSpec> decode_spec(std::string_view bytes) { return unpack<SupervisorSpec>(bytes); }
std::string format_report(const StartReport& report) { return pack(report); }
std::optional<StartReport> parse_report(std::string_view text) { return unpack<StartReport>(text); }

}  // namespace io_real::host
