// Fuzzes the parser for a secret provider's output. The parser must return items or an error. The error may quote only
// the output's `error` field.
#include <cstddef>
#include <cstdint>
#include <string>

#include "core/base/check.hpp"
#include "core/client/task/secret_program.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const core::world::ProgramRan ran{.output = std::string(reinterpret_cast<const char*>(data), size)};
  const auto version = core::client::read_secret_fingerprint(ran);
  core::check(!version || !version->empty(), "a provider that is accepted has a version");
  const auto items = core::client::read_fetched_secret(ran, "p", "s");
  constexpr std::size_t longest_fixed_error = 100;
  core::check(items || items.error().contains("response contained error") || items.error().size() < longest_fixed_error,
              "other errors have fixed texts");
  return 0;
}
