// Loads a shared library on demand, so that an agent that does not use it needs no memory for it.
#pragma once

#include <dlfcn.h>

#include <initializer_list>
#include <string>

namespace io_real::host {

/// Loads the first available library from a list of names and resolves its symbols. Only the first error is reported.
class Library {
 public:
  Library(std::initializer_list<const char*> names, const char* package) : package_(package) {
    for (const char* const name : names)
      if (handle_ == nullptr) handle_ = ::dlopen(name, RTLD_NOW | RTLD_LOCAL);
    if (handle_ == nullptr) error_ = std::string(*names.begin()) + " cannot be loaded; install " + package_;
  }
  template <class Function>
  void find(Function& function, const char* name) {
    function = handle_ == nullptr ? nullptr : reinterpret_cast<Function>(::dlsym(handle_, name));
    if (function == nullptr && error_.empty()) error_ = std::string(package_) + " is too old: missing symbol " + name;
  }
  const std::string& error() const { return error_; }

 private:
  void* handle_ = nullptr;
  const char* package_;
  std::string error_;
};

}  // namespace io_real::host
