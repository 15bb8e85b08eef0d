// Writes the audit log on a thread of its own, so that its disk never holds up Raft's.
#pragma once

#include "io-real/loop/log_file.hpp"
#include "io-real/loop/workers.hpp"

namespace io_real::loop {

class AuditFile {
 public:
  AuditFile(LogFileConfig config, Workers::Report report) : config_(std::move(config)), report_(std::move(report)) {
    config_.waits_for_reader = false;
  }
  /// Returns the error, or "". Call it before the first effect. After an error, each effect tries again.
  std::string open();
  void carry_out(core::world::AppendAudit effect);

 private:
  class Append;
  /// Returns the error, or "".
  std::string append(std::string lines);

  LogFileConfig config_;
  Workers::Report report_;
  std::unique_ptr<LogFile> file_;  // null at first and after an error
  Workers thread_{1, [](const core::world::Event&) {}};
};

}  // namespace io_real::loop
