#include "core/describe/hash.hpp"

#include <bit>
#include <cstring>

// Most strings are short, and for those the call into the library costs more than the hash.
#define XXH_INLINE_ALL
#include <xxhash.h>
#include <boost/json/serialize.hpp>

#include "core/describe/scalar.hpp"

namespace core::describe {

void Hasher::add(std::string_view bytes) {
  add(static_cast<std::uint64_t>(bytes.size()));
  add(static_cast<std::uint64_t>(XXH3_64bits(bytes.data(), bytes.size())));
}

namespace {

// hash(), with the most frequent kinds in line.
inline void hash_member(Hasher& into, const Type& type, const void* at) {
  const bool is_number = type.kind == Kind::natural || type.kind == Kind::integer || type.kind == Kind::duration;
  if (type.kind == Kind::text) {
    const std::string_view text = *static_cast<const std::string*>(at);
    if (!text.empty()) return into.add(text);
    constexpr std::uint64_t xxh3_of_nothing = 0x2d06800538d394c2;
    into.add(std::uint64_t{0});
    return into.add(xxh3_of_nothing);
  }
  if (type.kind == Kind::boolean) return into.add(static_cast<std::uint64_t>(*static_cast<const bool*>(at)));
  if (!is_number || type.size != sizeof(std::uint64_t)) return hash(into, type, at);
  std::uint64_t number = 0;
  std::memcpy(&number, at, sizeof number);
  into.add(number);
}

}  // namespace

void hash(Hasher& into, const Type& type, const void* at) {
  if (type.packing != nullptr) return into.add(type.packing->hash(at));
  switch (type.kind) {
    case Kind::boolean:
      return into.add(static_cast<std::uint64_t>(*static_cast<const bool*>(at)));
    case Kind::integer:
    case Kind::enumeration:
      return into.add(static_cast<std::uint64_t>(read_integer(type, at)));
    case Kind::natural:
      return into.add(read_natural(type, at));
    case Kind::floating:
      return into.add(std::bit_cast<std::uint64_t>(*static_cast<const double*>(at)));
    case Kind::text:
      return into.add(std::string_view(*static_cast<const std::string*>(at)));
    case Kind::bytes:
      return into.add(std::string_view(static_cast<const Bytes*>(at)->data));
    case Kind::duration:
      return into.add(static_cast<std::uint64_t>(static_cast<const Duration*>(at)->count()));
    case Kind::wall_time:
      return into.add(static_cast<std::uint64_t>(static_cast<const WallTime*>(at)->unix_ns));
    case Kind::json:
      return into.add(std::string_view(boost::json::serialize(*static_cast<const boost::json::value*>(at))));
    case Kind::optional:
    case Kind::shared: {
      const void* held = type.get(at);
      into.add(std::uint64_t{held != nullptr});
      if (held != nullptr) hash(into, type.element(), held);
      return;
    }
    case Kind::list: {
      const std::size_t size = type.list_size(at);
      into.add(std::uint64_t{size});
      for (std::size_t i = 0; i < size; ++i) hash(into, type.element(), type.list_at(at, i));
      return;
    }
    case Kind::map: {
      const std::size_t size = type.map_size(at);
      into.add(std::uint64_t{size});
      if (size == 0) return;
      struct Context {
        Hasher& into;
        const Type& key;
        const Type& value;
      } context{into, type.key(), type.element()};
      type.map_each(at, &context, [](void* raw, const void* key, const void* value) {
        const Context& map = *static_cast<Context*>(raw);
        hash_member(map.into, map.key, key);
        hash_member(map.into, map.value, value);
      });
      return;
    }
    case Kind::variant: {
      const std::size_t index = type.index(at);
      into.add(std::uint64_t{index});
      return hash(into, type.alternatives[index](), type.alternative(at));
    }
    case Kind::structure:
      for (const Field& field : type.fields) hash_member(into, field.type(), field.in(at));
      return;
  }
}

}  // namespace core::describe
