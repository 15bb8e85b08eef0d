#include "core/state/unpacked_rows.hpp"

namespace core::state {
namespace {

constexpr std::size_t row_of_the_job = ~std::size_t{};

// A spin lock is enough, because threads rarely read cold rows through the same State at once. The core does not use
// mutexes.
class SpinLock {
 public:
  explicit SpinLock(std::atomic_flag& flag) : flag_(flag) {
    while (flag_.test_and_set(std::memory_order_acquire)) {
    }
  }
  SpinLock(const SpinLock&) = delete;
  SpinLock& operator=(const SpinLock&) = delete;
  ~SpinLock() { flag_.clear(std::memory_order_release); }

 private:
  std::atomic_flag& flag_;
};

}  // namespace

UnpackedRows::UnpackedRows() = default;
UnpackedRows::UnpackedRows(const UnpackedRows& /*other*/) {}
UnpackedRows::UnpackedRows(UnpackedRows&& other) noexcept : rows_(std::move(other.rows_)) {}
UnpackedRows::~UnpackedRows() = default;

UnpackedRows& UnpackedRows::operator=(const UnpackedRows& other) {
  if (this != &other) clear();
  return *this;
}

UnpackedRows& UnpackedRows::operator=(UnpackedRows&& other) noexcept {
  rows_ = std::move(other.rows_);
  return *this;
}

Ref<void> UnpackedRows::held(const PackedJob& packed, std::size_t row, base::FunctionRef<Ref<void>()> unpack) {
  {
    const SpinLock lock(is_busy_);
    if (const auto found = rows_.find({&packed, row}); found != rows_.end()) return found->second;
  }
  Ref<void> unpacked = unpack();
  const SpinLock lock(is_busy_);
  return rows_.try_emplace({&packed, row}, std::move(unpacked)).first->second;
}

Ref<model::Job> UnpackedRows::job(const PackedJob& packed) {
  if (packed.kept_job() != nullptr) return packed.job();
  return std::static_pointer_cast<const model::Job>(
      held(packed, row_of_the_job, [&]() -> Ref<void> { return packed.job(); }));
}

Ref<model::Job> UnpackedRows::job_at(const PackedJob& packed, std::size_t row) {
  return std::static_pointer_cast<const model::Job>(
      held(packed, row, [&]() -> Ref<void> { return packed.job_at(row); }));
}

Ref<model::Evaluation> UnpackedRows::eval_at(const PackedJob& packed, std::size_t row) {
  return std::static_pointer_cast<const model::Evaluation>(
      held(packed, row, [&]() -> Ref<void> { return packed.eval_at(row); }));
}

Ref<model::Allocation> UnpackedRows::alloc_at(const PackedJob& packed, std::size_t row) {
  return std::static_pointer_cast<const model::Allocation>(held(packed, row, [&]() -> Ref<void> {
    const auto alloc = packed.alloc_at(row);
    if (const auto job_row = packed.job_of_alloc(row)) alloc->job = job_at(packed, *job_row);
    return alloc;
  }));
}

}  // namespace core::state
