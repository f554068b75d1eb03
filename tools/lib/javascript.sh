# shellcheck shell=bash
# Installs the npm packages of tools/javascript in build/javascript. tools/install-packages sources this file.

# install_javascript_tools ROOT: does nothing if the installed packages are those of the lock file.
install_javascript_tools() {
  local source=$1/tools/javascript target=$1/build/javascript
  cmp -s "$source/package-lock.json" "$target/installed-lock.json" && return
  echo "packages: installing ESLint, TypeScript, Playwright, Express and Redis clients in build/javascript" >&2
  mkdir -p "$target"
  rm -f "$target/installed-lock.json"
  cp "$source/package.json" "$source/package-lock.json" "$target"
  (cd "$target" && npm ci --engine-strict --include=dev --include=optional --ignore-scripts \
    --no-audit --no-fund --no-update-notifier >&2) || {
    echo "packages: npm could not install them. It needs Node.js 26 or later, and access to an npm registry." >&2
    return 1
  }
  # typescript-eslint needs TypeScript 6, which has a tsc too.
  ln -sf ../@typescript/native/bin/tsc "$target/node_modules/.bin/tsc"
  cp "$source/package-lock.json" "$target/installed-lock.json"
}
