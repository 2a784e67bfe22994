//! The steps that lead from a draft to a link for learners.

use replicarium_course::short_name;
use web_sys::{HtmlInputElement, Url};
use yew::prelude::*;

use super::draft::FULL_FILE_ENDING;
use super::edit::Input;
use super::fields::{Form, id_of};
use super::place::LEARNER_COPY;
use super::state::{CopyStatus, Message};
use crate::browser::dom;

/// The hosts that only the teacher's own computer can reach.
const LOOPBACK: [&str; 3] = ["localhost", "127.0.0.1", "[::1]"];

pub(super) fn draw(form: &Form<'_>) -> Html {
    let editor = form.editor;
    let file = editor.draft().copy_file();
    let address = editor.draft().uploaded_to.trim();
    let fault = fault(address, &file).filter(|_| !address.is_empty());
    let oninput = form.on_input(Input::UploadedTo);
    let link = match &editor.copy {
        _ if address.is_empty() || fault.is_some() => None,
        CopyStatus::Ready(copy) => link(address, copy.file()),
        CopyStatus::Refused(refusal) => {
            Some(html! { <p class="field-error" data-testid="link-refusal">{ refusal.to_string() }</p> })
        }
        CopyStatus::Unchecked | CopyStatus::Checking(_) => None,
    };
    html! {
        <section key="publish" class="editor-part" aria-labelledby="sheet-publish">
            <h2 id="sheet-publish">{ "Give it to learners" }</h2>
            <ol class="publish-steps" id={id_of(LEARNER_COPY)} tabindex="-1">
                <li>
                    <p>{ "Save the learners’ copy. It leaves out your solutions, wrong attempts and notes. Hints and explanations stay in it, and a learner who opens the file can read them." }</p>
                    { form.button("Save the learners’ copy", "save-copy", "", Message::SaveCopy) }
                    <p role="status" class={if editor.copy_notice.as_ref().is_some_and(|notice| notice.is_error) { "field-error" } else { "quiet-note" }} data-testid="copy-status">
                        { editor.copy_notice.as_ref().map(|notice| notice.text.clone()) }
                    </p>
                </li>
                <li>
                    <p>{ "Upload " }<code>{ &file }</code>{ " to a web server, and keep its name. A server other than this site’s must allow cross-origin requests (CORS)." }</p>
                    <div class="blank">
                        <label for="uploaded-to">{ "Address of the uploaded file" }</label>
                        <input id="uploaded-to" data-testid="uploaded-to" type="url" value={editor.draft().uploaded_to.clone()} {oninput}
                            placeholder={format!("https://example.org/{file}")} aria-invalid={fault.is_some().then_some("true")} aria-describedby="uploaded-to-fault" />
                        <small id="uploaded-to-fault" class="field-error" data-testid="uploaded-to-fault">{ fault.clone() }</small>
                    </div>
                </li>
                <li>
                    { link.unwrap_or_else(|| html! { <p>{ "Your link appears here." }</p> }) }
                </li>
                <li>
                    <p>{ "Put the learners’ submissions in a folder, and grade them with " }<code data-testid="grade-command">{ format!("replicarium grade {file} FOLDER") }</code>{ "." }</p>
                </li>
            </ol>
            <p class="quiet-note">{ "Without a web server, send learners the copy itself. They open it on the course’s map, with " }<i>{ "Open a course…" }</i></p>
        </section>
    }
}

/// Why an address can't be that of the learners' copy. The page finds an exercise by its file's name.
fn fault(address: &str, file: &str) -> Option<String> {
    if address.ends_with(FULL_FILE_ENDING) && !file.ends_with(FULL_FILE_ENDING) {
        Some(format!("That file contains your solutions. Remove it from the server, and upload {file} instead."))
    } else if !["https://", "http://"].iter().any(|scheme| address.starts_with(scheme)) {
        Some("The address must start with https://.".to_owned())
    } else {
        (!address.ends_with(&format!("/{file}"))).then(|| format!("The address must end with /{file}."))
    }
}

fn link(address: &str, file: &str) -> Option<Html> {
    let url = Url::new(&dom::page_address()).ok()?;
    url.set_search("");
    url.search_params().set("course", address);
    url.set_hash(&format!("/course/{}", short_name(file)));
    let is_local = [address, &url.href()]
        .into_iter()
        .any(|one| Url::new(one).is_ok_and(|url| LOOPBACK.contains(&url.hostname().as_str())));
    let onfocus = |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    Some(html! {
        <div class="blank">
            <label for="learner-link">{ "Link for learners" }</label>
            <input id="learner-link" data-testid="learner-link" type="text" readonly=true value={url.href()} {onfocus} />
            <p>
                <a href={url.href()} target="_blank" rel="noopener" data-testid="test-link">{ "Open it in a new tab" }</a>{ " before you send it. " }
                if is_local { { "It names this computer, so it works only here." } }
            </p>
        </div>
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_address_of_the_learners_copy_gets_a_link() {
        assert_eq!(fault("https://example.org/week/a.toml", "a.toml"), None);
        for (address, reason) in [
            ("https://example.org/a-with-solutions.toml", "contains your solutions"),
            ("example.org/a.toml", "start with https://"),
            ("https://example.org/extra.toml", "end with /a.toml"),
            ("https://example.org/a.toml?download=1", "end with /a.toml"),
        ] {
            assert!(fault(address, "a.toml").is_some_and(|fault| fault.contains(reason)), "{address}");
        }
    }
}
