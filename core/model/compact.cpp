#include "core/model/compact.hpp"

#include <cstring>
#include <limits>
#include <string>

#include "core/describe/hash.hpp"
#include "core/describe/scalar.hpp"
#include "core/model/packing.hpp"

namespace core::model::detail {

Compact::Block* Compact::make(const ValueOperations& operations, const void* from) {
  auto* const block = ::new (::operator new(sizeof(Block) + operations.size)) Block{.operations = &operations};
  operations.construct(block->tail(), from);
  block->value.store(block->tail(), std::memory_order_relaxed);
  return block;
}

Compact::Block* Compact::copy(Block* block) {
  if (block->references.load(std::memory_order_relaxed) == 0) return make(*block->operations, block->tail());
  block->references.fetch_add(1, std::memory_order_relaxed);
  return block;
}

void Compact::release(Block* block) noexcept {
  if (block->references.load(std::memory_order_relaxed) != 0 &&
      block->references.fetch_sub(1, std::memory_order_acq_rel) != 1)
    return;
  if (void* const value = block->value.load(std::memory_order_relaxed)) {
    block->operations->destroy(value);
    if (block->packed_size != 0) ::operator delete(value);
  }
  ::operator delete(block);
}

void* Compact::write(const ValueOperations& operations) {
  if (block_ == nullptr) {
    block_ = make(operations, nullptr);
  } else if (block_->packed_size != 0) {
    std::string_view bytes = packed_bytes();
    Block* const unpacked = make(operations, nullptr);
    model::unpack(bytes, block_->operations->type(), unpacked->tail());
    release(std::exchange(block_, unpacked));
  } else if (const std::uint32_t references = block_->references.load(std::memory_order_acquire); references > 1) {
    release(std::exchange(block_, make(operations, block_->tail())));
  } else if (references == 1) {
    block_->references.store(0, std::memory_order_relaxed);
  }
  return block_->tail();
}

void Compact::share() {
  if (block_ != nullptr && block_->references.load(std::memory_order_relaxed) == 0)
    block_->references.store(1, std::memory_order_relaxed);
}

void Compact::pack(const ValueOperations& described) {
  if (block_ == nullptr || block_->packed_size != 0) return;
  std::string bytes;
  bytes.reserve(512);
  model::pack(bytes, described.type(), block_->tail());
  if (bytes.size() <= std::numeric_limits<std::uint32_t>::max()) hold(described, bytes);
}

void Compact::hold(const ValueOperations& described, std::string_view packed) {
  auto* const block = ::new (::operator new(sizeof(Block) + packed.size()))
      Block{.references = 1, .packed_size = static_cast<std::uint32_t>(packed.size()), .operations = &described};
  std::memcpy(block->tail(), packed.data(), packed.size());
  if (block_ != nullptr) release(block_);
  block_ = block;
}

void Compact::unpack_at(void* at) {
  Compact& compact = *static_cast<Compact*>(at);
  if (!is_packed_at(at)) return;
  compact.write(*compact.block_->operations);
  compact.share();
}

const void* Compact::unpack_in_place() const {
  const ValueOperations& operations = *block_->operations;
  void* const value = ::operator new(operations.size);
  operations.construct(value, nullptr);
  std::string_view bytes = packed_bytes();
  model::unpack(bytes, operations.type(), value);
  void* earlier = nullptr;
  if (block_->value.compare_exchange_strong(earlier, value, std::memory_order_acq_rel)) return value;
  // Another thread was faster.
  operations.destroy(value);
  ::operator delete(value);
  return earlier;
}

bool Compact::is_packed_at(const void* at) { return !static_cast<const Compact*>(at)->packed_bytes().empty(); }

std::shared_ptr<const void> Compact::unpacked_copy(const void* at) {
  const Compact& packed = *static_cast<const Compact*>(at);
  if (packed.block_ == nullptr || packed.block_->value.load(std::memory_order_acquire) != nullptr) return nullptr;
  auto copy = std::make_shared<Compact>(packed);
  copy->write(*packed.block_->operations);
  return copy;
}

// A value has one encoding, so the hash of its bytes does not depend on how it is stored.
std::uint64_t Compact::hash_at(const void* at, const describe::Type& type) {
  const Compact& compact = *static_cast<const Compact*>(at);
  std::string_view bytes = compact.packed_bytes();
  std::string fresh;
  if (bytes.empty()) {
    const void* const value = compact.read();
    if (value == nullptr || (type.kind == describe::Kind::list && describe::is_zero(type, value))) return 0;
    model::pack(fresh, type, value);
    bytes = fresh;
  }
  describe::Hasher hasher;
  hasher.add(bytes);
  return hasher.value();
}

}  // namespace core::model::detail
