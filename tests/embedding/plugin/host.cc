// Usage: plugin_host DIRECTORY PLUGIN…
// Loads, calls and unloads each plugin in turn, and prints what it returned.
#include <dlfcn.h>

#include <iostream>

int main(int argc, char** argv) {
  for (int i = 2; i < argc; ++i) {
    void* plugin = dlopen(argv[i], RTLD_NOW | RTLD_LOCAL);
    if (plugin == nullptr) {
      std::cerr << dlerror() << '\n';
      return 1;
    }
    const auto count_call = reinterpret_cast<int (*)(const char*)>(dlsym(plugin, "count_call"));
    std::cout << count_call(argv[1]) << '\n';
    dlclose(plugin);
  }
  return 0;
}
