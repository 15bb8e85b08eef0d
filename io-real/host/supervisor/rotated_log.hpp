// One stream of a task's output as a row of files `<name>.0`, `<name>.1`, ...: none larger than a limit, and only the
// newest few kept (client-internals.md §9).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "io-real/host/system/fd.hpp"

namespace io_real::host {

class RotatedLog {
 public:
  struct Limits {
    std::uint32_t max_files = 10;
    std::uint64_t max_file_bytes = 10 * 1024 * 1024;
  };

  /// Goes on where an earlier run of the task left off: with its newest file, or with 0.
  RotatedLog(std::string folder, std::string name, Limits limits);

  /// Appends, beginning new files as they fill, at the end of a line where there is one. The first 64 KiB that the disk
  /// refuses are written by a later call, even one without bytes. More are dropped: a full disk must not stop the task.
  void write(std::string_view bytes);

  /// True if a call of write() without bytes has something to do.
  bool is_behind() const { return !file_ || !refused_.empty(); }

  /// The newest file's number, and how much is in it.
  struct End {
    std::uint64_t file = 0;
    std::uint64_t bytes = 0;
  };
  End end() const;

 private:
  bool open_folder();
  void open_file();
  std::string_view append(std::string_view bytes);
  std::string_view part_for_this_file(std::string_view bytes) const;
  void remove_old() const;
  std::string file_name(std::uint64_t index) const;

  std::string folder_path_;
  /// Held open, so that all files are in the folder that was there at first, whatever the task puts in its place.
  Fd folder_;
  std::string name_;
  Limits limits_;
  std::uint64_t index_ = 0;
  std::uint64_t file_bytes_ = 0;
  bool at_line_start_ = true;
  Fd file_;
  std::string refused_;
};

}  // namespace io_real::host
