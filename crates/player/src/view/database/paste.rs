//! Reads pasted or chosen configuration files. Their text never leaves this dialog.

use replicarium_scenario::decode_text;
use replicarium_systems::{FILE_BYTES_LIMIT, Reading, System, read_files};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{FileList, HtmlInputElement, HtmlSelectElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::form::{self, Change};
use super::text::with_code;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) accepted: Callback<Reading>,
}

/// Names and texts.
type Files = Result<Vec<(String, String)>, String>;

#[function_component]
pub(super) fn Paste(Props { accepted }: &Props) -> Html {
    let pasted = use_state(String::new);
    let system = use_state(|| None::<System>);
    let files = use_state(|| Files::Ok(Vec::new()));
    let oninput = {
        let pasted = pasted.clone();
        move |event: InputEvent| pasted.set(event.target_unchecked_into::<HtmlTextAreaElement>().value())
    };
    let on_files = {
        let files = files.clone();
        move |event: Event| {
            if let Some(list) = event.target_unchecked_into::<HtmlInputElement>().files() {
                let files = files.clone();
                spawn_local(async move { files.set(load(list).await) });
            }
        }
    };
    let on_system = {
        let system = system.clone();
        move |event: Event| system.set(System::from_name(&event.target_unchecked_into::<HtmlSelectElement>().value()))
    };
    let result = match read(&files, &pasted, *system) {
        Ok(None) => Html::default(),
        Ok(Some(reading)) => html! { <Preview {reading} accepted={accepted.clone()} /> },
        Err(error) => html! { <p class="bad" role="alert" data-testid="paste-error">{ with_code(&error) }</p> },
    };
    html! {
        <>
            <div class="copy-field">
                <label for="pasted">{ "Paste the command's output. A file such as postgresql.conf, my.cnf or a Compose file gives an estimate. The text stays in your browser, and passwords are not kept." }</label>
                <textarea id="pasted" rows="7" autofocus=true spellcheck="false" autocomplete="off" value={(*pasted).clone()} {oninput} />
            </div>
            <div class="systems">
                <input type="file" multiple=true aria-label="Or choose files" onchange={on_files} />
                <select aria-label="System of the files" onchange={on_system}>
                    <option selected=true>{ "Detect the system" }</option>
                    { for System::LIST.iter().map(|system| html! { <option value={system.name()}>{ system.title() }</option> }) }
                </select>
            </div>
            <div class="fields">{ result }</div>
        </>
    }
}

async fn load(list: FileList) -> Files {
    let mut files = Vec::new();
    for file in (0..list.length()).filter_map(|index| list.get(index)) {
        let name = file.name();
        if u32::try_from(FILE_BYTES_LIMIT).is_ok_and(|limit| file.size() > f64::from(limit)) {
            return Err(format!("{name} is larger than {FILE_BYTES_LIMIT} bytes; choose only configuration files"));
        }
        let buffer = JsFuture::from(file.array_buffer()).await.map_err(|_| format!("{name} can't be read"))?;
        let text = decode_text(&name, &js_sys::Uint8Array::new(&buffer).to_vec()).map_err(|error| error.to_string())?;
        files.push((name, text));
    }
    Ok(files)
}

fn read(files: &Files, pasted: &str, system: Option<System>) -> Result<Option<Reading>, String> {
    let mut all: Vec<(&str, &str)> =
        files.as_ref()?.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect();
    all.extend((!pasted.trim().is_empty()).then_some(("", pasted)));
    (!all.is_empty()).then(|| read_files(&all, system).map_err(|error| error.to_string())).transpose()
}

#[derive(PartialEq, Properties)]
struct PreviewProps {
    reading: Reading,
    accepted: Callback<Reading>,
}

/// Lists the settings found in the files, and asks for the missing ones.
#[function_component]
fn Preview(PreviewProps { reading: read, accepted }: &PreviewProps) -> Html {
    let answers = use_state(Vec::<Change>::new);
    let mut reading = read.clone();
    for (name, value) in answers.iter().filter(|(name, _)| read.assumed.contains(name)) {
        // An answer about another system is left out.
        reading.set(name, value).ok();
    }
    let is_asked = |name: &&str| {
        *name == "version" || [read, &reading].iter().any(|one| one.configuration.assumption(name).is_some())
    };
    let asked: Vec<&str> = read.assumed.iter().copied().filter(is_asked).collect();
    let answered = Callback::from(move |change| answers.set([&answers[..], &[change]].concat()));
    let system = reading.configuration.system();
    let failover =
        (system == System::PostgreSql).then_some(" If failover is automatic, choose Patroni as the system above.");
    let keys = reading.keys.iter().map(|key| {
        let setting = key.value.as_ref().map_or_else(|| key.key.to_owned(), |value| format!("{} = {value}", key.key));
        html! {
            <li>
                <code>{ setting }</code>{ " is " }<b>{ key.support.name() }</b>{ format!(". {} ", key.reason) }
                <small>{ format!("({}, line {})", key.file, key.line) }</small>
            </li>
        }
    });
    let list: Html =
        reading.notes.iter().map(|note| html! { <li class="risk">{ with_code(note) }</li> }).chain(keys).collect();
    let label = format!("Use these settings of {}", system.title());
    let questions = form::questions(&reading.configuration, &asked, &answered);
    let version = format!(" The model is of {} {}.", system.title(), reading.configuration.version());
    let onclick = accepted.reform(move |_| reading.clone());
    html! {
        <>
            <p><b>{ "What this doesn't tell." }</b>{ version }{ failover }</p>
            <div class="questions" data-testid="questions">{ questions }</div>
            <button type="button" class="next" data-testid="use-pasted" {onclick}>{ label }</button>
            <ul data-testid="keys">{ list }</ul>
        </>
    }
}
