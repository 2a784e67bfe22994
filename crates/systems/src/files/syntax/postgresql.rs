//! A line of `postgresql.conf`.

const FORM: &str = "expected NAME = VALUE, with single quotes around a value that is not one word or number";

fn is_letter(letter: char) -> bool {
    letter.is_ascii_alphabetic() || letter == '_' || !letter.is_ascii()
}

fn skip_space(text: &str) -> &str {
    text.trim_start_matches([' ', '\t', '\r'])
}

fn is_end(text: &str) -> bool {
    matches!(skip_space(text).chars().next(), None | Some('#'))
}

fn split_word(text: &str) -> (&str, &str) {
    text.split_at(text.find([' ', '\t', '\r', '=', '#', '\'']).unwrap_or(text.len()))
}

fn is_word(text: &str, signs: &str) -> bool {
    text.starts_with(is_letter)
        && text.chars().all(|next| is_letter(next) || next.is_ascii_digit() || signs.contains(next))
}

fn is_qualified_name(text: &str) -> bool {
    text.split_once('.').is_some_and(|(module, name)| is_word(module, "") && is_word(name, ""))
}

/// Without quotes, only a whole number may have a unit.
fn is_number(text: &str) -> bool {
    let text = text.strip_prefix(['+', '-']).unwrap_or(text);
    let (digits, radix) = text.strip_prefix("0x").map_or((text, 10), |digits| (digits, 16));
    let unit = digits.trim_start_matches(|digit: char| digit.is_digit(radix));
    let is_whole = unit.len() < digits.len() && unit.bytes().all(|letter| letter.is_ascii_alphabetic());
    is_whole || (text.contains('.') && text.parse::<f64>().is_ok())
}

/// The name and the value, or nothing for a comment.
pub(crate) fn words(line: &str) -> Result<Vec<String>, &'static str> {
    if is_end(line) {
        return Ok(Vec::new());
    }
    let (name, rest) = split_word(skip_space(line));
    if line.split(['#', '\'']).next().is_some_and(|code| code.contains('\u{a0}')) {
        return Err("this line has a non-breaking space; replace it with a plain one");
    }
    let rest = skip_space(rest);
    let rest = skip_space(rest.strip_prefix('=').unwrap_or(rest));
    let (value, rest) = match (rest.strip_prefix('\''), split_word(rest)) {
        (Some(rest), _) => quoted(rest).ok_or("the closing single quote is missing")?,
        (_, (word, rest)) if is_number(word) || (is_word(word, "-.:/") && !is_qualified_name(word)) => {
            (word.to_owned(), rest)
        }
        _ => return Err(FORM),
    };
    if (is_word(name, "") || is_qualified_name(name)) && is_end(rest) {
        Ok(vec![name.to_owned(), value])
    } else {
        Err(FORM)
    }
}

/// The string up to the closing quote, and the text after it.
fn quoted(text: &str) -> Option<(String, &str)> {
    let mut bytes = text.bytes().peekable();
    let mut value = Vec::new();
    while bytes.next_if_eq(&b'\'').is_none() || bytes.peek() == Some(&b'\'') {
        value.push(match bytes.next()? {
            b'\\' => match bytes.next()? {
                b'b' => 8,
                b'f' => 12,
                b'n' => b'\n',
                b'r' => b'\r',
                b't' => b'\t',
                first @ b'0'..=b'7' => {
                    let digits = std::iter::from_fn(|| bytes.next_if(|digit| matches!(digit, b'0'..=b'7'))).take(2);
                    digits.fold(first - b'0', |code, digit| (code << 3) | (digit - b'0'))
                }
                other => other,
            },
            other => other,
        });
    }
    Some((String::from_utf8_lossy(&value).into_owned(), &text[text.len() - bytes.len()..]))
}
