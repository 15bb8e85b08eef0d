#include "io-real/loop/audit_file.hpp"

#include <filesystem>
#include <fstream>
#include <system_error>
#include "io-real/clock/clock.hpp"

namespace io_real::loop {

class AuditFile::Append final : public core::world::Work {
 public:
  Append(AuditFile& file, core::world::AppendAudit effect) : file_(file), effect_(std::move(effect)) {}
  void run() override {
    file_.report_(core::world::DiskBatchDone{effect_.token, file_.append(std::move(effect_.lines))});
  }

 private:
  AuditFile& file_;
  core::world::AppendAudit effect_;
};

void AuditFile::carry_out(core::world::AppendAudit effect) {
  thread_.carry_out({{}, "", std::make_shared<Append>(*this, std::move(effect))});
}

std::string AuditFile::append(std::string lines) {
  // Somebody may have moved or deleted the file, to make room.
  std::error_code ignored;
  if (const auto size = std::filesystem::file_size(config_.path, ignored); !file_ || ignored || size == 0) {
    file_.reset();
    auto opened = LogFile::open(config_);
    if (!opened) return opened.error();
    file_ = std::move(*opened);
    // A failed write may have left half a line.
    std::ifstream existing(config_.path);
    if (existing.seekg(-1, std::ios::end) && existing.get() != '\n') lines.insert(0, "\n");
  }
  lines.pop_back();
  file_->write(clock::wall_now(), lines);
  const int error = file_->sync();
  if (error == 0) return "";
  file_.reset();
  return "write " + config_.path + ": " + std::generic_category().message(error);
}

}  // namespace io_real::loop
