//! The grammar of PostgreSQL's `synchronous_standby_names`.

use std::fmt;

/// The standbys that a commit waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StandbyNames {
    /// Whether any of them will do (`ANY`), or only the first that are connected (`FIRST`).
    pub is_quorum: bool,
    /// How many must answer. It may exceed the number of names.
    pub count: usize,
    /// The names without quotes or repetitions, by priority. `*` matches every standby.
    pub names: Vec<String>,
}

#[derive(PartialEq)]
enum Token {
    Any,
    First,
    Number(String),
    Name(String),
    Sign(char),
}

fn tokens(text: &str) -> Option<Vec<Token>> {
    let is_letter = |letter: &char| letter.is_ascii_alphabetic() || *letter == '_' || !letter.is_ascii();
    let mut letters = text.chars().peekable();
    let mut tokens = Vec::new();
    while let Some(first) = letters.next() {
        let mut word = String::from(first);
        tokens.push(match first {
            ' ' | '\t'..='\r' => continue,
            '*' => Token::Name(word),
            '"' => {
                word.clear();
                while letters.next_if_eq(&'"').is_none() || letters.peek() == Some(&'"') {
                    word.push(letters.next()?);
                }
                Token::Name(word)
            }
            '0'..='9' => {
                word.extend(std::iter::from_fn(|| letters.next_if(char::is_ascii_digit)));
                Token::Number(word)
            }
            _ if is_letter(&first) => {
                let continues = |next: &char| is_letter(next) || matches!(next, '0'..='9' | '$');
                word.extend(std::iter::from_fn(|| letters.next_if(continues)));
                match word.to_ascii_lowercase().as_str() {
                    "any" => Token::Any,
                    "first" => Token::First,
                    _ => Token::Name(word),
                }
            }
            _ => Token::Sign(first),
        });
    }
    Some(tokens)
}

impl StandbyNames {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        use Token::{Any, First, Name, Number, Sign};
        let tokens = tokens(text)?;
        let (count, list) = match tokens.as_slice() {
            [Any | First, Number(count), Sign('('), list @ .., Sign(')')]
            | [Number(count), Sign('('), list @ .., Sign(')')] => {
                (usize::try_from(count.parse::<i32>().ok()?).ok()?, list)
            }
            list => (1, list),
        };
        let mut names: Vec<String> = Vec::new();
        for item in list.split(|token| *token == Sign(',')) {
            let [Name(name) | Number(name)] = item else { return None };
            if name.contains(char::is_control) {
                return None;
            }
            if !names.iter().any(|earlier| earlier.eq_ignore_ascii_case(name)) {
                names.push(name.clone());
            }
        }
        (count > 0).then(|| Self { is_quorum: tokens.first() == Some(&Any), count, names })
    }
}

impl fmt::Display for StandbyNames {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let quoted = |name: &String| match tokens(name).as_deref() {
            Some([Token::Name(word) | Token::Number(word)]) if word == name => name.clone(),
            _ => format!("\"{}\"", name.replace('"', "\"\"")),
        };
        let names: Vec<String> = self.names.iter().map(quoted).collect();
        write!(formatter, "{} {} ({})", if self.is_quorum { "ANY" } else { "FIRST" }, self.count, names.join(", "))
    }
}
