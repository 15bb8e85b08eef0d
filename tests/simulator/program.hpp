// Runs a program as a user would, and hears what it says and how it ends.
#pragma once

#include <array>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>

namespace simulator {

struct Output {
  int code = -1;
  std::string text;  // both outputs, as they came
};

inline Output run_in_folder(const std::string& folder, const std::string& command) {
  Output out;
  std::FILE* const pipe = popen(("cd '" + folder + "' || exit 127; " + command + " 2>&1").c_str(), "r");
  if (pipe == nullptr) return out;
  std::array<char, 4096> buffer{};
  while (const std::size_t got = fread(buffer.data(), 1, buffer.size(), pipe)) out.text.append(buffer.data(), got);
  const int status = pclose(pipe);
  out.code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  return out;
}

/// Runs a shell command in an empty folder that is deleted afterwards. nomad-sim saves failed runs in its working
/// directory, and the test's own is the checkout when the test program is started by hand.
inline Output run_program(const std::string& command) {
  std::string folder = (std::filesystem::temp_directory_path() / "nomad-sim-test-XXXXXX").string();
  if (mkdtemp(folder.data()) == nullptr) return {.code = -1, .text = "cannot create " + folder};
  Output out = run_in_folder(folder, command);
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
  return out;
}

}  // namespace simulator
