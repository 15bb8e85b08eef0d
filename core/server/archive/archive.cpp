#include "core/server/archive/archive.hpp"

#include <utility>
#include "core/server/archive/archive_files.hpp"
#include "core/server/archive/archive_writer.hpp"
#include "core/server/archive/restore_commands.hpp"

namespace core::server {

std::expected<std::string, std::string> pack_archive(const raft::Snapshot& snapshot, WallTime made, std::size_t most) {
  return in_one_piece(write_archive(contents_of(snapshot), made, most));
}

std::expected<Archive, std::string> open_archive(std::string_view bytes) {
  const auto archive = VerifiedArchive::verify(bytes);
  return archive ? archive->open() : std::unexpected(archive.error());
}

void SaveArchive::run() { packed_ = in_one_piece(save_archive(std::move(state_), std::move(meta_), made_)); }

void OpenArchive::run() {
  RestoreCommands source(*bytes_, {restore_id_, part_bytes_, now_, known_level_});
  while (commands_ && !source.is_done()) {
    source.run();
    if (auto more = source.take())
      commands_->insert(commands_->end(), more->begin(), more->end());
    else
      commands_ = std::move(more);
  }
}

}  // namespace core::server
