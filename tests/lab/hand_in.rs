//! What a student submits: the design on the screen, in the student's own variant.

use replicarium::exercise::{Attempt, Exercise, Submission, assigned_seed, grade};

use crate::browser::{DESKTOP, Page, with_page};

async fn saved_submission(page: &Page, id: &str) -> String {
    page.click("submission").await;
    String::from_utf8(page.downloaded(id).await).expect("a text")
}

#[test]
fn a_design_is_attacked_by_hand_and_submitted_without_being_applied() {
    with_page(DESKTOP, "#/course/through-the-storm/lab", async |page| {
        page.click("server-S1").await;
        page.click("action-kill").await;
        page.expect("server-S1", "data-status", "killed").await;
        page.script("document.querySelector('[data-testid=allowance] button').click()", vec![]).await;
        page.find("set-protocol-acks").await;
        let choose = "[...document.querySelectorAll('[data-testid=set-protocol-acks] :is(button, label)')].find(one => one.textContent.trim() === '1').click()";
        page.script(choose, vec![]).await;
        page.find("policy-pending").await;
        page.click("hand-in").await;
        page.expect("grade", "data-passed", "true").await;
        page.click("save-answers").await;
        let submission =
            Submission::read("a.toml", &saved_submission(&page, "through-the-storm").await).expect("it reads");
        assert_eq!((submission.overrides[0].to_string().as_str(), submission.commands.len()), ("protocol.acks=1", 0));
    });
}

#[test]
fn an_assignment_gives_each_student_id_its_variant_and_counts_a_second_try() {
    with_page(DESKTOP, "?assignment=week-3#/course/how-long-it-waits", async |page| {
        page.find("student-id").await.send_keys("S1042").await.expect("an ID can be typed");
        page.check_accessibility().await;
        page.click("student-submit").await;
        assert!(page.text("assignment").await.contains("S1042"));
        let answer_all = async || {
            page.find_css("form.ask input").await.click().await.expect("an option can be chosen");
            page.click("lock-wait").await;
            page.find("grade").await;
        };
        answer_all().await;
        for student in ["somebody else", "S1042"] {
            page.click("student-change").await;
            page.find("student-id").await.send_keys(&format!("{student}\u{e007}")).await.expect("an ID can be typed");
            page.find("lock-wait").await;
        }
        answer_all().await;
        let (submission, provenance) =
            Submission::read_with_provenance("a.toml", &saved_submission(&page, "how-long").await).expect("it reads");
        let first = assigned_seed("week-3", "s1042", "how-long-it-waits");
        assert_eq!(provenance.streak.map(|streak| streak.first_seed()), Some(first));
        assert_ne!(submission.seed, first, "its answer has been shown");
        assert_eq!((provenance.student.as_deref(), provenance.tries), (Some("S1042"), Some(2)));
    });
}

#[test]
fn an_assessment_has_no_hints_and_no_advice() {
    for (address, is_practice) in [("#/course/lose-an-ok", true), ("?feedback=assessment#/course/lose-an-ok", false)] {
        with_page(DESKTOP, address, async |page| {
            page.find(if is_practice { "hint-more" } else { "assessment" }).await;
            page.click("hand-in").await;
            page.expect("grade", "data-passed", "false").await;
            assert_eq!(page.text("grade").await.contains("Does S1 always send"), is_practice);
            page.client.goto("index.html?lab#/course/lose-an-ok").await.expect("the page loads");
            page.find(if is_practice { "hint-more" } else { "assessment" }).await;
        });
    }
}

#[test]
fn an_assessment_does_not_explain_an_answer() {
    with_page(DESKTOP, "?feedback=assessment&variant=first#/course/how-long-it-waits", async |page| {
        page.find("lock-wait").await;
        page.script("document.querySelector('.ask input[type=radio]').click()", vec![]).await;
        page.click("lock-wait").await;
        page.find("judged-wait").await;
        let explanations = "return [...document.querySelectorAll('.judged :is(.because, .correction)')].map(one => one.textContent).join('')";
        assert_eq!(page.script(explanations, vec![]).await, "");
    });
}

#[test]
fn every_browser_draws_its_own_variant_and_gets_no_solution() {
    with_page(DESKTOP, "?lab#/course/how-long-it-waits", async |page| {
        let mut seeds = Vec::new();
        for _ in 0..3 {
            page.find("lock-wait").await;
            let seed = "return /^seed = (.*)$/m.exec(localStorage.getItem('replicarium-course'))[1];";
            seeds.push(page.script(seed, vec![]).await);
            page.script("localStorage.clear()", vec![]).await;
            page.client.refresh().await.expect("the page loads again");
        }
        assert!(seeds.iter().any(|seed| *seed != seeds[0]), "{seeds:?}");
        let text = page
            .client
            .execute_async("fetch('exercises/lose-an-ok.toml').then(file => file.text()).then(arguments[0]);", vec![])
            .await;
        let served = Exercise::parse("lose-an-ok.toml", text.expect("it is served").as_str().expect("a text"))
            .expect("it reads");
        assert!(served.solutions.is_empty() && served.wrong.is_empty() && served.teacher.is_none());
    });
}

#[test]
fn questions_pass_only_after_a_streak_and_every_try_is_counted() {
    let text = include_str!("../../exercises/how-long-it-waits.toml");
    let exercise = Exercise::parse("how-long-it-waits.toml", text).expect("it reads");
    let needed = exercise.streak().expect("it has few options");
    with_page(DESKTOP, "#/course/how-long-it-waits", async |page| {
        let answer = async |is_right: bool| {
            page.find("lock-wait").await;
            let seed = "return /^seed = \"?(\\d+)/m.exec(localStorage.getItem('replicarium-course'))[1];";
            let seed = page.script(seed, vec![]).await.as_str().and_then(|seed| seed.parse().ok()).expect("a seed");
            let variant = exercise.drawn(seed).expect("a variant");
            let question = &variant.questions[0];
            let run = Attempt::run(&variant.scenario, seed, &[]);
            let right =
                question.solution(&question.right(&variant, &run).expect("it is judged")).expect("one is right");
            let chosen = question.answers.iter().find(|one| (one.id == right) == is_right).expect("an option");
            page.click(&format!("answer-{}", chosen.id)).await;
            page.click("lock-wait").await;
            page.find("grade").await;
        };
        for (is_right, length) in [(true, 1), (false, 0)].into_iter().chain((1..needed).map(|length| (true, length))) {
            answer(is_right).await;
            page.expect_text("streak", &format!("{length} of {needed}")).await;
            page.expect("grade", "data-passed", "false").await;
            if length == 2 {
                page.client.refresh().await.expect("the page loads again");
                page.find("grade").await;
            }
            page.click("variant").await;
        }
        answer(true).await;
        page.expect("grade", "data-passed", "true").await;
        page.click("save-answers").await;
        let (submission, provenance) =
            Submission::read_with_provenance("a.toml", &saved_submission(&page, "how-long").await).expect("it reads");
        assert_eq!(provenance.tries, Some(needed + 2));
        assert!(grade(&exercise, &submission).expect("it is graded").passed);
    });
}
