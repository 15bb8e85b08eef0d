// Tables of the drivers' keys in `plugin` blocks and in a task's `config` block.
#include <array>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/drivers/docker/docker.hpp"
#include "core/drivers/driver.hpp"
#include "core/drivers/exec/exec.hpp"
#include "core/drivers/java/java.hpp"
#include "core/drivers/podman/config.hpp"
#include "core/drivers/qemu/qemu.hpp"
#include "core/drivers/raw_exec/raw_exec.hpp"
#include "tests/docs/tables/described.hpp"
#include "tests/docs/tables/driver_words.hpp"
#include "tests/docs/tables/tables.hpp"

namespace tests::docs {
namespace {

namespace drivers = core::drivers;

struct Keys {
  std::string_view driver;
  std::vector<Leaf> (*plugin)();
  std::vector<Leaf> (*task)();
};

constexpr std::array all{
    Keys{"docker", leaves<drivers::docker::PluginConfig>, leaves<drivers::docker::TaskConfig>},
    Keys{"exec", leaves<drivers::exec::PluginConfig>, leaves<drivers::exec::TaskConfig>},
    Keys{"java", leaves<drivers::java::PluginConfig>, leaves<drivers::java::TaskConfig>},
    Keys{"podman", leaves<drivers::podman::PluginConfig>, leaves<drivers::podman::TaskConfig>},
    Keys{"qemu", leaves<drivers::qemu::PluginConfig>, leaves<drivers::qemu::TaskConfig>},
    Keys{"raw_exec", leaves<drivers::raw_exec::PluginConfig>, leaves<drivers::raw_exec::TaskConfig>},
};

std::string table(std::vector<Leaf> (*Keys::*part)(), std::string_view (*words)(std::string_view, std::string_view)) {
  core::check(all.size() == drivers::rows().size(), "the manual has the settings of every driver");
  std::string out;
  for (const Keys& keys : all) {
    out +=
        fmt::format("\n**`{}`**\n\n| key | type | default | description |\n| --- | --- | --- | --- |\n", keys.driver);
    for (const Leaf& leaf : (keys.*part)()) {
      const std::string_view said = words(keys.driver, leaf.key);
      if (said.empty()) {
        fmt::print(stderr, "driver_words.cpp has no description of {} {}\n", keys.driver, leaf.key);
        std::exit(1);
      }
      out += fmt::format("| `{}` | {} | {} | {} |\n", leaf.key, leaf.takes, leaf.shown_default(), said);
    }
  }
  return out;
}

}  // namespace

std::string driver_settings_table() { return table(&Keys::plugin, words_of_setting); }
std::string driver_tasks_table() { return table(&Keys::task, words_of_task_key); }

}  // namespace tests::docs
