// The texts a scenario is made of: its own file, those it includes, job files. They come from the disk, or out of a
// replay file, which has them inside.
#pragma once

#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace simulator {

class Files {
 public:
  using Texts = std::map<std::string, std::string>;  // by path

  /// From the disk; what was read is remembered.
  Files() = default;
  /// These and no others.
  explicit Files(Texts texts) : texts_(std::move(texts)), only_these_(true) {}

  /// The text of the file; nothing when there is no such file, or one of more than `max_bytes`.
  std::optional<std::string> read(const std::string& path);
  bool exists(const std::string& path) const;
  /// The sorted paths, relative to `folder`, of the files below it that `is_wanted` accepts. They are remembered as the
  /// lines of the text "FOLDER/**".
  std::expected<std::vector<std::string>, std::string> list(const std::string& folder,
                                                            const std::function<bool(const std::string&)>& is_wanted);
  /// Whether the texts were given, and the disk is not read.
  bool is_recorded() const { return only_these_; }
  /// A scenario in the same folder whose name is nearly that; empty: none.
  std::string nearest_beside(const std::string& path) const;
  /// What is found where there is no text: `missing`, or a file that is too long.
  std::string why_not(const std::string& path, const char* missing = "a missing or unreadable file") const;
  /// The text of a file that need not be on the disk.
  void set(const std::string& path, std::string text);
  /// All that were read.
  const Texts& texts() const { return texts_; }

  static constexpr std::size_t max_bytes = std::size_t{1} << 20;

 private:
  Texts texts_;
  bool only_these_ = false;
  std::map<std::string, std::string> given_;  // the paths passed to set(), by their normal form
};

}  // namespace simulator
