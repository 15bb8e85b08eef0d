// Compares FileContent with std::string, with and without packing between operations.
#include "io-sim/file_content.hpp"

#include <algorithm>
#include <cstddef>
#include <string>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace io_sim {
namespace {

RC_GTEST_PROP(FileContent, PackingChangesNothingThatCanBeRead, ()) {
  FileContent file;
  std::string model;
  const auto some_size = rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, 200'000));
  for (char fill = 'a'; fill < 'm'; ++fill) {
    const std::size_t at = *some_size;
    const int choice = *rc::gen::resize(100, rc::gen::inRange(0, 5));
    if (choice == 0) {
      file.apply(core::world::Truncate{"file", at});
      model.resize(at, '\0');
    } else if (choice == 1) {
      file.apply(core::world::Preallocate{"file", at});
      model.resize(std::max(model.size(), at), '\0');
    } else if (choice == 2 && at < file.written_size()) {
      file.flip(8 * at + 1);
      model[at] = static_cast<char>(model[at] ^ 2);
    } else {
      const std::string bytes(*some_size, fill);
      file.write(at, bytes);
      model.resize(std::max(model.size(), at + bytes.size()), '\0');
      model.replace(at, bytes.size(), bytes);
    }
    if (*rc::gen::arbitrary<bool>()) file.pack();
    RC_ASSERT(file.size() == model.size());
    const bool is_same =
        file.whole() == model && (at + 1000 > model.size() || file.read(at, 1000) == model.substr(at, 1000));
    RC_ASSERT(is_same);
  }
}

}  // namespace
}  // namespace io_sim
