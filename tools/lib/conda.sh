# shellcheck shell=bash
# Installs programs that Debian lacks from conda-forge. tools/install-packages sources this file.

# install_conda_packages FOLDER PACKAGE…: does nothing if FOLDER has these packages. The programs are in FOLDER/bin.
# Without micromamba it only warns, because most tests need none of them.
install_conda_packages() {
  local folder
  folder=$(realpath --canonicalize-missing "$1")
  shift
  [ "$(cat "$folder/installed-packages" 2>/dev/null)" != "$*" ] || return 0
  if ! command -v micromamba >/dev/null; then
    echo "packages: micromamba is not on the PATH, so $* can't be installed. The tests that need it are skipped." >&2
    return 0
  fi
  echo "packages: installing $* from conda-forge in $folder" >&2
  rm -rf "$folder"
  micromamba create --quiet --yes --prefix "$folder" --override-channels --channel conda-forge "$@" >&2 || {
    echo "packages: micromamba could not install $*. It needs access to conda-forge." >&2
    return 1
  }
  echo "$*" >"$folder/installed-packages"
}
