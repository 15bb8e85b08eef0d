// The storage behind the containers in compact_containers.hpp: one pointer to a value that is private, shared or
// packed.
//
// A private value is copied with its owner. A shared value is immutable and counted, and a write makes it private
// first. A packed value is shared, and is stored as bytes (packing.hpp) until it is first read.
//
// Threads: as for a standard container. Any number may read, copy and destroy objects that share a value.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <string_view>
#include <utility>

#include "core/describe/type.hpp"

namespace core::model::detail {

/// What the storage knows of its value's type.
struct ValueOperations {
  std::size_t size;
  void (*construct)(void* at, const void* from);  // a copy of `from`, or the default value if that is null
  void (*destroy)(void* at);
  describe::TypeRef type;  // set only where values are packed, because a type's table is costly to compile
};

/// `Stored` is T, or a struct whose first member is a T.
template <class T, class Stored = T>
struct OperationsOf {
  static void construct(void* at, const void* from) {
    if (from != nullptr)
      ::new (at) Stored(*static_cast<const T*>(from));
    else
      ::new (at) Stored();
  }
  static void destroy(void* at) { static_cast<Stored*>(at)->~Stored(); }
  static constexpr ValueOperations plain{sizeof(Stored), &construct, &destroy, nullptr};
  static constexpr ValueOperations described{sizeof(Stored), &construct, &destroy, &describe::type_of<T>};
};

class Compact {
 public:
  Compact() = default;
  Compact(const Compact& other) : block_(other.block_ != nullptr ? copy(other.block_) : nullptr) {}
  Compact(Compact&& other) noexcept : block_(std::exchange(other.block_, nullptr)) {}
  Compact& operator=(const Compact& other) { return *this = Compact(other); }
  Compact& operator=(Compact&& other) noexcept {
    Compact taken(std::move(other));
    std::swap(block_, taken.block_);
    return *this;
  }
  ~Compact() {
    if (block_ != nullptr) release(block_);
  }

  bool has_value() const { return block_ != nullptr; }
  /// Returns null if there is no value. A packed value is unpacked, and stays so for all who share it.
  const void* read() const {
    if (block_ == nullptr) return nullptr;
    const void* const value = block_->value.load(std::memory_order_acquire);
    return value != nullptr ? value : unpack_in_place();
  }
  /// Makes the value private, or creates the default value. That invalidates what read() has returned.
  void* write(const ValueOperations& operations);
  /// Makes later copies share the value.
  void share();
  void pack(const ValueOperations& described);
  bool is_shared_with(const Compact& other) const { return block_ == other.block_; }

  /// Returns an empty view if the value is not packed.
  std::string_view packed_bytes() const {
    return block_ == nullptr ? std::string_view() : std::string_view(block_->tail(), block_->packed_size);
  }
  /// Returns the hooks for a container whose only member is a Compact.
  template <class T, class Stored = T>
  static const describe::Packing* packing() {
    static constexpr describe::Packing hooks{
        .is_packed = &is_packed_at,
        .unpacked = &unpacked_copy,
        .hash = [](const void* at) { return hash_at(at, describe::type_of<T>()); },
        .bytes = [](const void* at) { return static_cast<const Compact*>(at)->packed_bytes(); },
        .assign =
            [](void* at, std::string_view packed) {
              static_cast<Compact*>(at)->hold(OperationsOf<T, Stored>::described, packed);
            },
        .unpack = &unpack_at};
    return &hooks;
  }

 private:
  /// Is followed in memory by the value, or by its packed bytes.
  struct Block {
    std::atomic<std::uint32_t> references{0};  // zero while the value is private
    std::uint32_t packed_size = 0;
    const ValueOperations* operations = nullptr;
    std::atomic<void*> value{nullptr};  // null while packed bytes are unread

    char* tail() { return reinterpret_cast<char*>(this + 1); }
  };

  static Block* make(const ValueOperations& operations, const void* from);
  static Block* copy(Block* block);
  static void release(Block* block) noexcept;
  void hold(const ValueOperations& described, std::string_view packed);
  static void unpack_at(void* at);
  static bool is_packed_at(const void* at);
  static std::shared_ptr<const void> unpacked_copy(const void* at);
  static std::uint64_t hash_at(const void* at, const describe::Type& type);
  const void* unpack_in_place() const;

  Block* block_ = nullptr;
};

}  // namespace core::model::detail
