#include "io-real/net/authorities.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string_view>
#include <tuple>
#include <vector>

#include "io-real/net/go_error.hpp"

namespace io_real::net {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_folder_entries = 10'000;
constexpr std::size_t max_authority_bytes = 16 << 20;  // applies to each file and to the total
constexpr std::size_t max_cached_authorities = 16;

using AuthorityFiles = std::vector<std::string>;

std::string cannot_open(const std::string& path, int error) { return "open " + path + ": " + go_error(error); }

// Adds the files below `folder` to `out`. Follows symlinks to files, but not symlinks to directories.
std::expected<void, std::string> add_files_below(const std::string& folder, AuthorityFiles& out) {
  std::error_code error;
  std::error_code ignored;
  if (fs::is_regular_file(folder, ignored)) {
    out.push_back(folder);
    return {};
  }
  std::size_t entries = 0;
  for (fs::recursive_directory_iterator at(folder, fs::directory_options::skip_permission_denied, error), end;
       !error && at != end; at.increment(error)) {
    if (++entries > max_folder_entries)
      return std::unexpected(folder + " has more than " + std::to_string(max_folder_entries) + " files");
    if (at->is_regular_file(ignored)) out.push_back(at->path().string());
  }
  if (error) return std::unexpected(cannot_open(folder, error.value()));
  return {};
}

// Returns the system CA bundle and the files in the SSL_CERT_DIR directories, or an empty list if that variable is
// unset or empty. As in Go, a missing directory is not an error.
AuthorityFiles files_of_system() {
  const char* const folders = std::getenv("SSL_CERT_DIR");
  if (folders == nullptr || *folders == '\0') return {};
  const char* const bundle = std::getenv("SSL_CERT_FILE");
  AuthorityFiles out = bundle != nullptr
                           ? AuthorityFiles{bundle}
                           : AuthorityFiles{::X509_get_default_cert_file(), "/etc/ssl/certs/ca-certificates.crt"};
  std::istringstream list(folders);
  for (std::string folder; std::getline(list, folder, ':');) std::ignore = add_files_below(folder, out);
  return out;
}

std::string version_of_file(const std::string& path) {
  struct stat status{};
  ::stat(path.c_str(), &status);
  std::string out = path;
  for (const std::int64_t number : std::array<std::int64_t, 4>{static_cast<std::int64_t>(status.st_ino), status.st_size,
                                                               status.st_ctim.tv_sec, status.st_ctim.tv_nsec})
    out += ' ' + std::to_string(number);
  return out + '\n';
}

/// Collects certificates from PEM strings and removes duplicates.
class CertificateSet {
 public:
  /// Adds the certificates in `text`, and returns true if there was at least one. Skips PEM blocks that are corrupt or
  /// are not certificates.
  bool add(std::string_view text) {
    constexpr std::string_view begin = "-----BEGIN ";
    bool found = false;
    for (std::size_t at = text.find(begin); at != std::string_view::npos;) {
      const std::size_t next = text.find(begin, at + 1);
      found = add_block(text.substr(at, next - at)) || found;
      at = next;
    }
    return found;
  }

  bool add_file(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    std::string text;
    std::array<char, 16 << 10> buffer{};
    while (file && text.size() <= max_authority_bytes) {
      file.read(buffer.data(), buffer.size());
      text.append(buffer.data(), static_cast<std::size_t>(file.gcount()));
    }
    return text.size() <= max_authority_bytes && add(text);
  }

  const std::string& pem() const { return pem_; }

 private:
  bool add_block(std::string_view text) {
    constexpr std::string_view ending = "CERTIFICATE-----";
    const std::size_t end = text.find(ending, text.find("-----END "));
    if (end == std::string_view::npos) return false;
    const std::string block = std::string(text.substr(0, end + ending.size())) + '\n';
    if (known_.contains(block)) return true;
    BIO* const in = ::BIO_new_mem_buf(block.data(), static_cast<int>(block.size()));
    X509* const certificate = ::PEM_read_bio_X509_AUX(in, nullptr, nullptr, nullptr);
    ::BIO_free(in);
    ::ERR_clear_error();
    if (certificate == nullptr) return false;
    ::X509_free(certificate);
    known_.insert(block);
    pem_ += block;
    return true;
  }

  std::set<std::string> known_;
  std::string pem_;
};

std::expected<std::string, std::string> read_authorities(const core::world::ClientTls& tls,
                                                         const AuthorityFiles& files) {
  CertificateSet all;
  if (!tls.ca_file.empty() && !all.add_file(tls.ca_file))
    return std::unexpected("Failed to parse any valid certificates in CA file: " + tls.ca_file);
  if (!tls.ca_pem.empty() && !all.add(tls.ca_pem))
    return std::unexpected("tls: the CA PEM data contains no certificate");
  for (const std::string& path : files) {
    all.add_file(path);
    if (all.pem().size() > max_authority_bytes)
      return std::unexpected("the CA certificates exceed 16 MiB after reading " + path);
  }
  if (all.pem().empty() && !tls.ca_path.empty() && !tls.skip_verify)
    return std::unexpected("Error loading CA Path: no readable file in " + tls.ca_path + " contains a PEM certificate");
  return all.pem();
}

}  // namespace

std::expected<std::string, std::string> trusted_authorities(const core::world::ClientTls& tls) {
  if (!tls.ca_file.empty() && ::access(tls.ca_file.c_str(), R_OK) != 0)
    return std::unexpected(cannot_open(tls.ca_file, errno));
  AuthorityFiles files;
  if (!tls.ca_path.empty()) {
    // If ca_file is set, the directory may be missing, because Go ignores it in that case.
    const auto listed = add_files_below(tls.ca_path, files);
    if (!listed && tls.ca_file.empty() && !tls.skip_verify) return std::unexpected(listed.error());
  } else if (tls.ca_file.empty() && tls.ca_pem.empty()) {
    files = files_of_system();
  }
  std::ranges::sort(files);
  std::string key = version_of_file(tls.ca_file) + tls.ca_pem;
  for (const std::string& path : files) key += version_of_file(path);
  // Cache the result, because this runs for every call to Consul or Vault, and parsing the system's certificates takes
  // 100 ms.
  thread_local std::map<std::string, std::string> cache;
  if (const auto known = cache.find(key); known != cache.end()) return known->second;
  auto pem = read_authorities(tls, files);
  if (cache.size() >= max_cached_authorities) cache.clear();
  if (pem && !pem->empty()) cache.emplace(std::move(key), *pem);
  return pem;
}

}  // namespace io_real::net
