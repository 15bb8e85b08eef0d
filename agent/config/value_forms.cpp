#include "agent/config/value_forms.hpp"

#include <syslog.h>

#include <set>
#include <string>
#include <utility>

#include "core/base/text.hpp"
#include "core/template/text.hpp"
#include "core/template/unicode.hpp"

namespace agent::config {

std::optional<std::vector<std::uint16_t>> parse_cores(std::string_view text) {
  std::set<std::uint16_t> cores;
  for (const std::string& part : core::templates::split(text, ",")) {
    if (part.empty()) continue;
    const std::vector<std::string> ends = core::templates::split(part, "-", 2);
    const auto first = core::base::parse_number<std::uint16_t>(core::base::trimmed(ends.front(), " "));
    const auto last = core::base::parse_number<std::uint16_t>(core::base::trimmed(ends.back(), " "));
    if (!first || !last || *first > *last) return std::nullopt;
    for (int one = *first; one <= *last; ++one) cores.insert(static_cast<std::uint16_t>(one));
  }
  return std::vector(cores.begin(), cores.end());
}

std::optional<int> parse_syslog_facility(std::string_view name) {
  constexpr std::pair<std::string_view, int> facilities[] = {
      {"kern", LOG_KERN},     {"user", LOG_USER},     {"mail", LOG_MAIL},         {"daemon", LOG_DAEMON},
      {"auth", LOG_AUTH},     {"syslog", LOG_SYSLOG}, {"lpr", LOG_LPR},           {"news", LOG_NEWS},
      {"uucp", LOG_UUCP},     {"cron", LOG_CRON},     {"authpriv", LOG_AUTHPRIV}, {"ftp", LOG_FTP},
      {"local0", LOG_LOCAL0}, {"local1", LOG_LOCAL1}, {"local2", LOG_LOCAL2},     {"local3", LOG_LOCAL3},
      {"local4", LOG_LOCAL4}, {"local5", LOG_LOCAL5}, {"local6", LOG_LOCAL6},     {"local7", LOG_LOCAL7}};
  for (const auto& [known, number] : facilities)
    if (known == core::templates::lower(name)) return number;
  return std::nullopt;
}

}  // namespace agent::config
