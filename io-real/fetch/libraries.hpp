// Loads libcurl and libarchive on demand. Linking them and their dependencies would more than double the memory of an
// idle agent.
#pragma once

#include <archive.h>
#include <archive_entry.h>
#include <curl/curl.h>

#include <expected>
#include <string>

namespace io_real::fetch {

/// Pointers to the libcurl functions that we use, named without the `curl_` prefix.
struct Curl {
  decltype(&::curl_global_init) global_init;
  decltype(&::curl_easy_init) easy_init;
  decltype(&::curl_easy_cleanup) easy_cleanup;
  decltype(&::curl_easy_setopt) easy_setopt;
  decltype(&::curl_easy_getinfo) easy_getinfo;
  decltype(&::curl_easy_perform) easy_perform;
  decltype(&::curl_easy_strerror) easy_strerror;
  decltype(&::curl_multi_init) multi_init;
  decltype(&::curl_multi_cleanup) multi_cleanup;
  decltype(&::curl_multi_add_handle) multi_add_handle;
  decltype(&::curl_multi_remove_handle) multi_remove_handle;
  decltype(&::curl_multi_perform) multi_perform;
  decltype(&::curl_multi_poll) multi_poll;
  decltype(&::curl_multi_wakeup) multi_wakeup;
  decltype(&::curl_multi_info_read) multi_info_read;
  decltype(&::curl_slist_append) slist_append;
  decltype(&::curl_slist_free_all) slist_free_all;
  decltype(&::curl_easy_reset) easy_reset;
};

/// Pointers to the libarchive functions that we use, under shortened names.
struct Archive {
  decltype(&::archive_read_new) read_new;
  decltype(&::archive_read_free) read_free;
  decltype(&::archive_read_support_filter_gzip) support_gzip;
  decltype(&::archive_read_support_filter_bzip2) support_bzip2;
  decltype(&::archive_read_support_filter_xz) support_xz;
  decltype(&::archive_read_support_filter_zstd) support_zstd;
  decltype(&::archive_read_support_format_tar) support_tar;
  decltype(&::archive_read_support_format_zip) support_zip;
  decltype(&::archive_read_support_format_raw) support_raw;
  decltype(&::archive_read_open_filename) open_filename;
  decltype(&::archive_read_next_header) next_header;
  decltype(&::archive_read_data_block) data_block;
  decltype(&::archive_filter_count) filter_count;
  decltype(&::archive_error_string) error_string;
  decltype(&::archive_entry_pathname) pathname;
  decltype(&::archive_entry_pathname_utf8) pathname_utf8;
  decltype(&::archive_entry_filetype) filetype;
  decltype(&::archive_entry_perm) perm;
  decltype(&::archive_entry_size) size;
  decltype(&::archive_entry_symlink) symlink;
  decltype(&::archive_entry_hardlink) hardlink;
  decltype(&::archive_entry_mtime) mtime;
  decltype(&::archive_entry_mtime_is_set) mtime_is_set;
};

/// These functions load a library. The error names the missing library or symbol.
std::expected<Curl, std::string> load_curl();
std::expected<Archive, std::string> load_archive();

}  // namespace io_real::fetch
