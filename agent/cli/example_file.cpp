#include "agent/cli/example_file.hpp"

#include <fmt/format.h>

#include "agent/cli/files.hpp"

namespace agent::cli {

int write_example(Call& call, std::string_view what, const std::string& path, std::string_view bytes, bool quiet) {
  if (file_exists(call.io(), path)) return call.fail(fmt::format("File {} already exists", quoted(path)));
  const auto done = write_new_file(call.io(), path, bytes, 0644);
  if (!done) return call.fail(fmt::format("Failed to write {}: {}", quoted(path), done.error()));
  if (!quiet) call.output(fmt::format("Example {} written to {}", what, path));
  return 0;
}

int init_specification(Call& call, const ExampleSpecification& example) {
  std::string form = "hcl";
  bool quiet = false;
  call.flags.add("out", form, "Output format: hcl or json.", "format");
  call.flags.add("quiet", quiet, "Do not print the success message.");
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes no arguments or one: <filename>");
  if (form != "hcl" && form != "json") return call.usage("-out must be hcl or json");
  const std::string path = call.args.empty() ? example.stem + "." + form : call.args[0];
  return write_example(call, example.what, path, form == "json" ? example.json : example.hcl, quiet);
}

}  // namespace agent::cli
