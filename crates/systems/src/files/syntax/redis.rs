//! A line of `redis.conf` or `sentinel.conf`.

/// The directive and its arguments. Only a whole line can be a comment.
pub(crate) fn words(line: &str) -> Result<Vec<String>, &'static str> {
    let mut rest = line.trim_ascii();
    let mut words = Vec::new();
    if rest.starts_with('#') {
        return Ok(words);
    }
    while !rest.is_empty() {
        let (bare, after) = rest.split_at(rest.find([' ', '\t', '\r', '"', '\'']).unwrap_or(rest.len()));
        let (inside, after) = match after.chars().next() {
            Some(quote @ ('"' | '\'')) => {
                quoted(&after[1..], quote).ok_or("a quote must be closed, and followed by a space")?
            }
            _ => (String::new(), after),
        };
        words.push(format!("{bare}{inside}"));
        rest = after.trim_ascii_start();
    }
    let is_name = |word: &String| word.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"-_.".contains(&letter));
    if words.first().is_none_or(is_name) {
        Ok(words)
    } else {
        Err("expected a directive, a plain space and a value, with no = or :")
    }
}

fn quoted(text: &str, quote: char) -> Option<(String, &str)> {
    let mut letters = text.chars();
    let mut value = String::new();
    loop {
        value.push(match letters.next()? {
            '\\' if quote == '"' || letters.as_str().starts_with('\'') => {
                match (letters.next()?, letters.as_str().get(..2).and_then(|hex| u8::from_str_radix(hex, 16).ok())) {
                    ('x', Some(code)) => letters.nth(1).map(|_| char::from(code))?,
                    ('n', _) => '\n',
                    ('r', _) => '\r',
                    ('t', _) => '\t',
                    ('a', _) => '\x07',
                    ('b', _) => '\x08',
                    (other, _) => other,
                }
            }
            letter if letter == quote => break,
            letter => letter,
        });
    }
    let rest = letters.as_str();
    rest.bytes().next().is_none_or(|next| next.is_ascii_whitespace()).then_some((value, rest))
}
