#include "io-real/loop/audit_file.hpp"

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

std::string AuditFile::open() {
  auto opened = LogFile::open(config_);
  if (!opened) return opened.error();
  file_ = std::move(*opened);
  return "";
}

std::string AuditFile::append(std::string lines) {
  if (!file_)
    if (std::string error = open(); !error.empty()) return error;
  lines.pop_back();
  file_->write(clock::wall_now(), lines);
  const int error = file_->sync();
  if (error == 0) return "";
  file_.reset();
  return "write " + config_.path + ": " + std::generic_category().message(error);
}

}  // namespace io_real::loop
