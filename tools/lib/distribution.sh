# shellcheck shell=bash
# Tells Linux distributions apart for tools/install-packages. RINGKV_OS_RELEASE names another file than /etc/os-release.

os_release_field() {
  sed -n "s/^$1=//p" "${RINGKV_OS_RELEASE:-/etc/os-release}" 2>/dev/null | tr -d "\"'" || true
}

is_debian_12() { [ "$(os_release_field ID) $(os_release_field VERSION_ID)" = "debian 12" ]; }

# Returns on Debian and its descendants, if their libraries are new enough. Otherwise it says what to install, and exits.
require_debian_family() {
  local name command=''
  name=$(os_release_field PRETTY_NAME)
  case "$(os_release_field ID):$(os_release_field VERSION_ID) $(os_release_field ID_LIKE) " in
    debian:9\ * | debian:1[01]\ * | ubuntu:1* | ubuntu:2[0-2]*) echo "packages: the RocksDB of $name is too old." >&2 ;;
    debian:* | ubuntu:* | *\ debian\ * | *\ ubuntu\ *) return ;;
    fedora:*)
      command="sudo dnf install gcc-c++ cmake ninja-build make git rocksdb-devel protobuf-devel protobuf-compiler openssl-devel"
      command+=" boost-devel spdlog-devel json-devel xxhash-devel cli11-devel tomlplusplus-devel jemalloc-devel"
      command+=" zlib-devel libzstd-devel compat-lua-devel libcsv-devel" ;;
    arch:* | *\ arch\ *)
      command="sudo pacman -S --needed gcc cmake ninja make git rocksdb protobuf openssl boost spdlog nlohmann-json xxhash"
      command+=" cli11 tomlplusplus jemalloc zlib zstd lua51" ;;
  esac
  cat >&2 <<TEXT
packages: this script can't install the packages on ${name:-this system}. Please install these yourself:
  GCC 12 or clang 14, CMake 3.25, Ninja, git, and the development files of RocksDB 7.8, Protobuf 3.21, OpenSSL 3.0,
  Boost 1.74, spdlog, nlohmann-json 3.11, xxHash, zlib, zstd, CLI11 2.1, toml++ and jemalloc. Later versions work too.
  Redis scripts need exactly Lua 5.1; the CMake option -DRINGKV_LUA=OFF leaves them out.
  kvctl loads CSV and TSV only if libcsv is there too.
TEXT
  if [ -n "$command" ]; then
    printf 'This command should install them:\n  %s\n' "$command" >&2
  else
    echo "If your distribution lacks some of them, conda-forge has all but libcsv; see docs/install.md." >&2
  fi
  echo "Then run tools/quickstart or tools/test with --no-install." >&2
  exit 1
}
