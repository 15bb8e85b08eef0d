#include "io-real/telemetry/symbols.hpp"

#include <link.h>

#include <fstream>
#include <set>

namespace io_real::telemetry {
namespace {

using ElfHeader = ElfW(Ehdr);
using ElfSection = ElfW(Shdr);
using ElfSymbol = ElfW(Sym);

constexpr std::uint64_t max_elf_table_bytes = std::uint64_t{256} << 20;

// Reads `count` rows at `offset`. The result is empty if the file does not contain them.
template <class Row>
std::vector<Row> elf_rows(std::ifstream& file, std::uint64_t offset, std::uint64_t count) {
  if (count > max_elf_table_bytes / sizeof(Row)) return {};
  std::vector<Row> rows(count);
  file.seekg(static_cast<std::streamoff>(offset));
  if (!file.read(reinterpret_cast<char*>(rows.data()), static_cast<std::streamsize>(count * sizeof(Row)))) rows.clear();
  return rows;
}

void name_functions_in(const Mapping& mapping, const std::string& path, const std::set<std::uint64_t>& addresses,
                       std::map<std::uint64_t, std::string>& names) {
  std::ifstream file(path, std::ios::binary);
  const auto header = elf_rows<ElfHeader>(file, 0, 1);
  if (header.empty()) return;
  const auto sections = elf_rows<ElfSection>(file, header[0].e_shoff, header[0].e_shnum);
  for (const ElfSection& table : sections) {
    if ((table.sh_type != SHT_SYMTAB && table.sh_type != SHT_DYNSYM) || table.sh_link >= sections.size()) continue;
    for (const ElfSymbol& symbol : elf_rows<ElfSymbol>(file, table.sh_offset, table.sh_size / sizeof(ElfSymbol))) {
      if (ELF64_ST_TYPE(symbol.st_info) != STT_FUNC || symbol.st_shndx >= sections.size()) continue;
      const ElfSection& code = sections[symbol.st_shndx];
      const std::uint64_t in_file = symbol.st_value - code.sh_addr + code.sh_offset;
      const std::uint64_t start = mapping.start + in_file - mapping.offset;
      for (auto at = addresses.lower_bound(start); at != addresses.end() && *at < start + symbol.st_size; ++at) {
        file.seekg(static_cast<std::streamoff>(sections[table.sh_link].sh_offset + symbol.st_name));
        std::getline(file, names[*at], '\0');
      }
    }
  }
}

}  // namespace

void name_functions(Profile& profile) {
  std::set<std::uint64_t> all;
  for (const Profile::Sample& sample : profile.samples) all.insert(sample.addresses.begin(), sample.addresses.end());
  const auto own_code = reinterpret_cast<std::uintptr_t>(&name_functions);
  for (const Mapping& mapping : profile.mappings) {
    const std::set<std::uint64_t> within(all.lower_bound(mapping.start), all.lower_bound(mapping.limit));
    if (within.empty() || !mapping.file.starts_with('/')) continue;
    // Read our own binary through /proc/self/exe, because an upgrade may have replaced the file on disk.
    const bool is_program = mapping.start <= own_code && own_code < mapping.limit;
    name_functions_in(mapping, is_program ? "/proc/self/exe" : mapping.file, within, profile.functions);
  }
}

}  // namespace io_real::telemetry
