// Fuzzes what a plugin sends: its schema with a configuration for it, its log lines, and its protobuf messages.
//
// An input is a JSON configuration, a newline, and the plugin's bytes.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <boost/json/parse.hpp>

#include "core/base/check.hpp"
#include "core/plugins/identity.hpp"
#include "core/plugins/log_line.hpp"
#include "core/plugins/schema.hpp"
#include "core/wire/plugin/device.hpp"
#include "core/wire/plugin/driver.hpp"

namespace {

namespace plugin = core::wire::plugin;

template <class Message>
void check_message(std::string_view bytes) {
  const auto message = plugin::read<Message>(bytes);
  if (!message) return;
  const std::string written = core::wire::protobuf::encode(*message);
  const auto again = plugin::read<Message>(written);
  core::check(again && core::wire::protobuf::encode(*again) == written, "an accepted message survives a round trip");
}

template <class... Message>
void check_messages(std::string_view bytes) {
  (check_message<Message>(bytes), ...);
}

void check_schema(std::string_view bytes, std::string_view config) {
  const auto schema = core::plugins::Schema::read(bytes);
  if (!schema) return;
  boost::json::error_code error;
  const auto packed = schema->encode(boost::json::parse(config, error));
  core::check(!packed || packed->size() <= 2 * core::plugins::max_config_bytes, "an encoded configuration is bounded");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::string_view first_line = input.substr(0, input.find('\n'));
  const std::string_view bytes = input.substr(std::min(first_line.size() + 1, size));
  check_schema(bytes, first_line);
  core::check(!core::plugins::read_log_line("p", first_line).logged.message.contains('\n'),
              "a plugin's message stays on one line");
  if (const auto info = plugin::read<plugin::PluginInfoResponse>(bytes))
    if (const auto identity = core::plugins::identity_of(*info))
      core::check(!core::plugins::is_older(identity->version, identity->version), "a version is not older than itself");
  if (const auto time = plugin::read<plugin::PluginTime>(bytes)) plugin::duration_of(*time);
  check_messages<plugin::SchemaResponse, plugin::CapabilitiesResponse, plugin::DriverFingerprint,
                 plugin::StartTaskResponse, plugin::RpcStatus, plugin::WaitTaskResponse, plugin::TaskStatsResponse,
                 plugin::DriverTaskEvent, plugin::ExecTaskResponse, plugin::ExecStreamResponse,
                 plugin::CreateNetworkResponse, plugin::DeviceFingerprint, plugin::ReserveResponse,
                 plugin::DeviceStatsResponse>(bytes);
  return 0;
}
