//! Short names, which identify exercises, questions and answers in submissions and URLs.

use replicarium_engine::text::quoted;
use replicarium_scenario::embedding::Problem;

/// The folder beside the exercises that holds their earlier revisions.
pub const REVISIONS_FOLDER: &str = "revisions";

/// The path of an earlier revision of an exercise, relative to the exercise's folder and without `.toml`.
#[must_use]
pub fn revision_name(id: &str, revision: u32) -> String {
    format!("{REVISIONS_FOLDER}/{revision}/{id}")
}

/// Whether a text is a valid short name: 1 to 40 lower-case letters, digits and hyphens.
#[must_use]
pub fn is_id(text: &str) -> bool {
    let is_letter = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    (1..=40).contains(&text.len()) && text.bytes().all(is_letter)
}

/// Checks that `id` is a valid short name.
pub(crate) fn check_id(field: &str, id: &str) -> Result<(), Problem> {
    if is_id(id) {
        return Ok(());
    }
    let message = format!("expected 1 to 40 small letters, digits and hyphens, not {}", quoted(id));
    Err(Problem::new(format!("{field}.id"), message))
}

/// Accented letters and their ASCII replacements.
const PLAIN_LETTERS: [(&str, &str); 12] = [
    ("àáâãäåāăą", "a"),
    ("çćč", "c"),
    ("ďđ", "d"),
    ("èéêëēęě", "e"),
    ("ìíîïī", "i"),
    ("ñńň", "n"),
    ("òóôõöøōő", "o"),
    ("śşš", "s"),
    ("ß", "ss"),
    ("ùúûüūůű", "u"),
    ("ýÿ", "y"),
    ("źżž", "z"),
];

/// The short name that a course or a package gives to an exercise file: `week-3` for `Week 3.toml`. A name that is too
/// long or in another script ends with a hash, which keeps such names apart.
#[must_use]
pub fn short_name(file: &str) -> String {
    let name = id_of(file).to_lowercase();
    let name = name.strip_suffix(".txt").unwrap_or(&name);
    let name = name.strip_suffix(".toml").unwrap_or(name);
    if is_id(name) {
        return name.to_owned();
    }
    let mut plain = String::new();
    let mut is_lossy = false;
    // macOS stores an accent as a character of its own.
    for letter in name.chars().filter(|letter| !('\u{300}'..='\u{36f}').contains(letter)) {
        if letter.is_ascii_alphanumeric() {
            plain.push(letter);
        } else if let Some((_, ascii)) = PLAIN_LETTERS.iter().find(|(accented, _)| accented.contains(letter)) {
            plain.push_str(ascii);
        } else {
            is_lossy |= letter.is_alphanumeric();
            if !plain.is_empty() && !plain.ends_with('-') {
                plain.push('-');
            }
        }
    }
    let plain = plain.trim_end_matches('-');
    if is_id(plain) && !is_lossy {
        return plain.to_owned();
    }
    let start = if plain.is_empty() { "exercise" } else { plain[..plain.len().min(33)].trim_end_matches('-') };
    format!("{start}-{}", &blake3::hash(name.as_bytes()).to_hex()[..6])
}

/// A file's name without its folder and its `.toml` extension.
pub(crate) fn id_of(file: &str) -> String {
    let name = file.rsplit(['/', '\\']).next().unwrap_or(file);
    name.strip_suffix(".toml").unwrap_or(name).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_file_name_has_a_short_name() {
        for (file, expected) in [
            ("exercises/lose-an-ok.toml", "lose-an-ok"),
            ("Week3.TOML", "week3"),
            ("week_3.toml.txt", "week-3"),
            ("C:\\Course\\week 3 (copy).toml", "week-3-copy"),
            ("Übung-1.toml", "ubung-1"),
            ("u\u{308}bung-1.toml", "ubung-1"),
            ("hw1.2.toml", "hw1-2"),
        ] {
            assert_eq!(short_name(file), expected);
        }
        let long = "a".repeat(50);
        let hashed =
            ["課題1.toml", "演習1.toml", "+.toml", &format!("{long}1.toml"), &format!("{long}2.toml")].map(short_name);
        assert!(hashed.iter().all(|id| is_id(id) && short_name(id) == *id), "{hashed:?}");
        assert_eq!(hashed.iter().collect::<std::collections::BTreeSet<_>>().len(), 5);
    }
}
