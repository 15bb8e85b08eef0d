// The program nomad-sim: hands the command line to the command that it names.
#include "agent/daemon/web_ui.hpp"
#include "io-real/loop/memory.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/serve/web_ui.hpp"

int main(int argc, char** argv) {
  io_real::loop::use_huge_pages_when_large();
  const simulator::commands::WebUi web_ui{agent::daemon::web_ui({})};
  return simulator::commands::carry_out({argv, argv + argc}, &web_ui);
}
