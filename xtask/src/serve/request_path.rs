//! Maps a request's path to a path inside the served folder.

use std::path::PathBuf;

use percent_encoding::percent_decode_str;

/// The relative path that a request's target asks for below `prefix`, which starts and ends with a slash.
///
/// `None` when it lies outside the prefix, or when a part of it could lead out of the served folder.
pub fn relative(target: &str, prefix: &str) -> Option<PathBuf> {
    let path = target.split(['?', '#']).next()?;
    let decoded = percent_decode_str(path).decode_utf8().ok()?;
    let below = decoded.strip_prefix(prefix)?;
    let mut relative = PathBuf::new();
    for part in below.split('/') {
        match part {
            "" | "." => {}
            ".." => return None,
            // Backslashes and colons lead elsewhere on Windows, and a NUL ends a path early.
            part if part.contains(['\\', ':', '\0']) => return None,
            part => relative.push(part),
        }
    }
    Some(relative)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plain_paths_are_found_below_the_prefix() {
        assert_eq!(relative("/", "/"), Some(PathBuf::new()));
        assert_eq!(relative("/a/b.js?v=1", "/"), Some(PathBuf::from("a/b.js")));
        assert_eq!(relative("/some/sub/a%20b.js", "/some/sub/"), Some(PathBuf::from("a b.js")));
        assert_eq!(relative("/elsewhere/a.js", "/some/sub/"), None);
    }

    #[test]
    fn no_path_escapes_the_folder() {
        for target in
            ["/../secret", "/a/../../secret", "/%2e%2e/secret", "/..%2fsecret", "/..%5csecret", "/c:/x", "/%00"]
        {
            assert_eq!(relative(target, "/"), None, "{target}");
        }
        assert_eq!(relative("//etc/passwd", "/"), Some(PathBuf::from("etc/passwd")));
    }

    #[test]
    fn a_path_that_is_not_utf_8_is_refused() {
        assert_eq!(relative("/%ff", "/"), None);
    }
}
