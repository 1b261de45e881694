var T=class extends Error{constructor(t,i,r){super(i,r);this.reason=t}reason;name="DeviceError"},je=class extends T{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function Z(s,e){return s instanceof T?s:new T(e,String(s),{cause:s})}var Ie=()=>new T(
"CLOSED","the device is closed"),Y=(s="the device is not connected")=>new T("OFFLINE",s);var yi={};function ee(s,e,t){if(s)return s;let i=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new T("UNSUPPORTED",`${i}There is no ${e} here: ${t}`)}function Zr(s,e,t){if(s?.byteLength===e)return new Uint8Array(
s);throw new T("INVALID_ARGUMENT",`${t} of setCryptography must return ${e} bytes`)}function wi(s){return yi.randomBytes?
Zr(yi.randomBytes(s),s,"randomBytes"):(ee(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes \
to setCryptography"),crypto.getRandomValues(new Uint8Array(s)))}function ht(){let s=wi(16);return s[6]=s[6]&15|64,s[8]=s[8]&
63|128,Array.from(s,t=>t.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function ft(s){
if(yi.sha256)return Zr(await yi.sha256(s),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",s,"buffer");let t=ee(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograp\
hy");return new Uint8Array(await t.digest("SHA-256",s))}async function en(){for(let s of["TextEncoder","atob","btoa"])ee(
globalThis[s],s,"add a polyfill");wi(1),await ft(new Uint8Array(1))}var da,tn,H=s=>(da??=new(ee(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(s);function pe(s){let e="";for(let t of typeof s==
"string"?H(s):s)e+=String.fromCharCode(t);return btoa(e)}function er(s=""){let e=atob(s),t=new Uint8Array(e.length);for(let i=0;i<
t.length;i++)t[i]=e.charCodeAt(i);return t}function Je(s){return s.length/4*3-(s.endsWith("==")?2:s.endsWith("=")?1:0)}var sn=s=>er(
s.payload),Oe=s=>(tn??=new(ee(globalThis.TextDecoder,"TextDecoder","add a polyfill")),tn.decode(sn(s))),m=s=>Number(s??0),
u=s=>m(s?.seq_id),N=(s="")=>s.split("#",1)[0]||s;function pt(s){let[e="",t=""]=/\.(\d+)/.exec(s)??[];return BigInt(Date.
parse(s.replace(e,"")))*1000000n+BigInt(t.padEnd(9,"0").slice(0,9))}var P=s=>s?Date.parse(s):0;function te(s,e){for(let t=0,
i=Math.min(s.length,e.length);t<i;t++)if(s.charCodeAt(t)!==e.charCodeAt(t))return s.codePointAt(t)-e.codePointAt(t);return s.
length-e.length}var Ue="tidemark.tags",tr=16,Fe="@all",Gt=s=>"@"+s,Ne=s=>"thread/"+s,rn=s=>s&&BigInt(s)<1n<<63n?Number(s):0,qe=(s="")=>rn(
/^thread\/([1-9]\d*)$/.exec(s)?.[1]);function gt(s=""){let[,e,t,i=""]=/^(un)?react\/([1-9]\d*)\/(.+)$/s.exec(s)??[],r=rn(
t);return r&&H(i).length<=64?{target:r,key:i,removed:!!e}:void 0}function ir(s){if(s.length>tr||new Set(s).size<s.length)
return"must be at most 16, each once";for(let e of s){if(typeof e!="string"||!/^[^\p{Cc}\p{Cs}]+$/u.test(e)||H(e).length>
128)return"must have 1 to 128 bytes of Unicode without control characters";if(e.startsWith("thread/")&&!qe(e))return"mus\
t name a thread as thread/SEQ";if(/^(un)?react\//.test(e)&&(!gt(e)||s.length>1))return"must have a reaction alone, with \
a SeqId and a key of 1 to 64 bytes"}return s.filter(qe).length>1?"must name at most one thread":void 0}function sr(s){let e=s?.[Ue];
return e?e.split(`
`):[]}function W(s){let e=sr(s?.attributes);return e.length===0||s?.source||s?.revises||ir(e)?[]:e}var oe=s=>qe(W(s).find(
qe)),U=s=>gt(W(s)[0]),Qe=s=>U(s)?.target??oe(s),rr=(s,e)=>W(s).some(t=>t===Fe||t===Gt(e));function ge(s,{type:e="",payload:t="",attributes:i={}}){let r={...s,type:e,payload:t,attributes:i};return delete r.withheld,
r}var bt=s=>!s.source&&!!s.revises,Pe=s=>!s.revises&&!s.silent,Ye=(s,e)=>(s.tag??"")===(e.tag??"")&&!s.withoutReplies==!e.
withoutReplies,Xe=(s,e)=>!U(e)&&(!s.tag||W(e).includes(s.tag))&&!(s.withoutReplies&&oe(e)),ki=(s,e)=>e.kind!=="append"||
Xe(s,e);var vt="NOT_ATTEMPTED";function E(s){return!s||s.title===vt?!0:s.retry_after_millis!==void 0||(s.status??0)>=500||s.status===
401}var be=s=>s?.title==="UPGRADE_INCOMPLETE"||s?.status===501;function nn(s,e){let t=[s].flat(),i=o=>/^(https|wss):/.test(o),r=Math.floor(Math.random()*t.length),n;return o=>{let a=t[r++%
t.length].replace(/\/$/,""),d=n&&(i(n)||!i(a))?n:a;return n=void 0,e(d,{frame(l){n=l.goodbye?.metadata?.elsewhere??n,o.frame(
l)},closed:l=>o.closed(l)})}}var xi=new WeakMap,Ze=class extends T{constructor(){super("OFFLINE","the stream has to be o\
pened again")}};var yt=class extends T{constructor(t){super(t.title??"",`${t.title}: ${t.detail}`);this.problem=t}problem},la=3e4,on=1e4,
ca=25e3,ua=3e5,nr=8,an=2**40,Ti=class{constructor(e,t){this.options=e;this.owner=t;this.#f(la),this.#v().catch(i=>this.end(
i))}options;owner;#e=new Set;#t=new Map;#i=[];#r=[];#s;#n=!1;#o=an;#a=0;#d=0;#l=0;#u=0;#c;#m;welcome={};welcomed=!1;upgraded=!1;async#v(){
let{user:e,device:t,appVersion:i,dial:r}=this.options,n=await this.options.token?.();if(this.#n)return;this.#s=r({frame:a=>this.#M(
a),closed:a=>this.end(a)});let o={user:e,device:t,token:n,app_version:i};xi.set(o,async()=>{this.upgraded=!0,this.#n||await this.
owner.upgraded()}),this.#y({hello:o},a=>{if(!a.welcome)return this.end(Y("the gateway has sent no welcome"));this.welcome=
a.welcome,this.welcomed=!0,this.#r=[];for(let d=0;d<nr;d++)this.#g(d);this.owner.welcomed(),this.#O(Math.min(Math.max(a.
welcome.heartbeat_millis??0,100),ca)),this.#k(a.welcome)})}get dialled(){return!!this.#s}end(e){if(!this.#n){this.#n=!0,
this.#e.forEach(clearTimeout),this.#s?.close();for(let t of this.#i.splice(0))t.reject(e instanceof Ze?e:Y());this.owner.
ended(Z(e,"OFFLINE"))}}send(e){this.#n||(this.#l=Date.now(),e.append&&!this.welcomed&&this.#r.push(e),this.#s.send(e))}call(e){
return new Promise((t,i)=>{if(this.#n)throw Y();let r=this.#i.push({request:e,resolve:t,reject:i})-1;r<nr&&this.welcomed&&
this.#g(r)})}#g(e){let t=this.#i[e];t&&this.#y(t.request,i=>{this.#i.splice(this.#i.indexOf(t),1),this.#g(nr-1),t.resolve(
i)})}watch(e){if(!this.welcomed)return;let t=this.#m;this.#m=e,t||this.#b()}#b(){let e=this.#m;this.#y({watch:{...e,merge_receipts:this.
welcome.merges_receipts||void 0}},({problem:t})=>{t&&E(t)?this.#p(1e3,()=>this.#b()):this.#m!==e?this.#b():this.#m=void 0})}probe(){
if(!this.welcomed)return;let e=Date.now(),t=this.#s.pongTime??on;this.#f(t);let i=this.#y({ping:{}},({pong:r={}})=>this.#S(
e,r));this.#p(t,()=>this.#t.delete(i))}#M(e){if(this.#n)return;if(this.#a++,this.#d=Date.now(),((e.problem??e.report_failed?.
problem)?.status??0)>=500&&(this.#u=0),e.goodbye){for(let{id:r}of this.#r)this.owner.frame({id:r,problem:{title:vt}});return this.
end(new yt(e.goodbye))}let t=m(e.id);if(t<an)return this.owner.frame(e);let i=this.#t.get(t);this.#t.delete(t),i?.(e)}#y(e,t){
let i=++this.#o;return this.#t.set(i,t),this.send({...e,id:String(i)}),i}#p(e,t){if(this.#n)return;let i=setTimeout(()=>this.#e.
delete(i)&&t(),Math.min(e,2**31-1));this.#e.add(i)}#f(e){let t=this.#a;this.#p(e,()=>this.#a===t&&this.end(Y("the gatewa\
y is silent")))}#O(e){let t=Date.now(),i=t-Math.min(this.#d,this.#l),r=this.upgraded&&t-this.#u<ua&&i>=0&&i<e,n=t+e-(r?i:
0);r||this.probe(),this.#p(n-t,()=>{Date.now()>n+e+on?this.end(Y("the device has slept")):this.#O(e)})}#S(e,t){let i=Math.
abs(Date.now()-e)/2,r=this.#s.clockStep??1,n=Math.round(m(t.clock_millis)+r/2-e-i),o=Math.ceil(i+r/2)+1,a=this.#c,d=a&&Math.
abs(n-a.clockOffset)>o+a.clockError;m(t.clock_millis)&&(!a||o<=a.clockError||d)&&(this.#c={clockOffset:n,clockError:o}),
this.#u=t.cluster_available?Date.now():0,this.owner.pong(!!t.cluster_available,this.#c)}#k({expires_in_millis:e}){let{token:t}=this.
options;if(e===void 0||!t)return;let i=m(e)/2,r=o=>this.#k(o?.welcome??{expires_in_millis:String(i)}),n=async()=>this.#y(
{renew:await t()},r);this.#p(Math.max(i,100),()=>n().catch(()=>r()))}};var ma=1e3,dn=3e4,Mi=class{constructor(e,t){this.options=e;this.subscriber=t;let{signal:i}=this.#o;globalThis.addEventListener?.(
"online",()=>this.#a(!0),{signal:i}),globalThis.addEventListener?.("offline",()=>this.#a(!1),{signal:i});let r=()=>document.
hidden?t.suspending():this.#d();globalThis.document?.addEventListener("visibilitychange",r,{signal:i});let n={signal:i,capture:!0};
globalThis.document?.addEventListener("freeze",()=>t.suspending(),n),globalThis.addEventListener?.("pagehide",()=>t.suspending(),
n),this.#m()}options;subscriber;status={phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#e;#t;#i=0;#r;#s=!0;#n=!1;#o=new AbortController;setOnline(e){
this.#s=e,this.#l(e?"connecting":"offline")}fail(e){this.#o.abort(),this.#l("failed",e)}watch(e){this.#r=e,this.status.phase===
"online"&&this.#e.watch(e)}async call(e){if(this.status.phase!=="online")throw Y();return this.#e.call(e).catch(t=>t instanceof
Ze?this.call(e):Promise.reject(t))}#a(e){this.#s&&this.status.phase!=="stopped"&&this.#l(e?"connecting":"offline")}#d(){
this.status.phase==="online"?this.#e.probe():this.status.phase==="connecting"&&!this.#e&&this.#l("connecting")}#l(e,t){this.
status.phase!=="failed"&&(this.#e?.end(Y()),clearTimeout(this.#t),this.#i=0,this.#u(e,t),e==="connecting"&&this.#m())}#u(e,t){
this.#c({phase:e,error:t&&{reason:t.reason,message:t.message}})}#c(e){this.status={...this.status,...e},this.subscriber.
statusChanged()}#m(){let e=Date.now(),t=async()=>{try{return await this.options.token()}catch(r){throw r instanceof je&&
queueMicrotask(()=>i.end(r)),r}},i=new Ti({...this.options,token:this.options.token&&t},{upgraded:()=>this.subscriber.connected(
i),welcomed:()=>{this.#c({phase:"online",error:void 0,clusterAvailable:!0,receiptsOnScreen:i.upgraded}),i.upgraded||this.
subscriber.connected(i),this.#r&&i.watch(this.#r)},frame:r=>this.subscriber.frame(r),pong:(r,n)=>this.#c({clusterAvailable:r,
...n}),ended:r=>{if(this.#e=void 0,(i.welcomed||i.upgraded)&&this.subscriber.disconnected(),r instanceof Ze&&i.welcomed)
return this.#m();i.welcomed||(this.#n||=i.dialled&&!(r instanceof yt)),Date.now()-e>dn&&(this.#i=0),this.#v(r)}});this.#e=
i}#v(e){if(e instanceof je)return this.#u("stopped",e);let t=e instanceof yt?e.problem:void 0;if(t?.title==="REPLACED"&&
this.#n)this.#n=!1;else if(!E(t)||t?.status===401&&!this.options.token)return this.#u("stopped",e);let i=Math.random()*Math.
min(ma*2**this.#i++,dn);this.#u("connecting",e),this.#t=setTimeout(()=>this.#m(),t?.retry_after_millis??i)}};var g=(s,e=Number.MAX_SAFE_INTEGER)=>({first:s,last:e}),K=s=>g(s,s);function x(s,e){for(let t=0,i=s.length;t<i;){let r=t+
i>>>1,n=s[r];if(n.last<e)t=r+1;else if(n.first>e)i=r;else return n}}function or(s,e){return e.last<e.first||(x(s,e.first)?.
last??-1)>=e.last}function A(s,e){if(e.last<e.first)return s;let t=[],i=[];for(let r of s)r.last+1<e.first?t.push(r):r.first>
e.last+1?i.push(r):e=g(Math.min(r.first,e.first),Math.max(r.last,e.last));return[...t,e,...i]}function R(s,e){if(e.last<
e.first)return s;let t=[];for(let i of s)i.first<e.first&&t.push(g(i.first,Math.min(i.last,e.first-1))),i.last>e.last&&t.
push(g(Math.max(i.first,e.last+1),i.last));return t}function wt(s,e){return s.map(t=>g(Math.max(t.first,e.first),Math.min(
t.last,e.last))).filter(t=>t.first<=t.last)}function ln(s,e,t){for(let i of[...wt(s,g(1,e))].reverse()){if(i.last+1-i.first>=
t)return i.last+1-t;t-=i.last+1-i.first}return 1}var Oi=class{#e=[];send(e,t,i){let r=this.#e.length>0;for(let n of t)this.#e.push([e,n]);r||(t.some(n=>n.open)?i.then(()=>this.
flush()):this.flush())}flush(){for(let[e,t]of this.#e.splice(0))e.send(t)}};var S={Background:0,Followed:1,OnScreen:2},w={NoDoubt:0,Suspected:1,Restored:2},cn="tidemark.lifetime",ha=100*365*86400;
function le(s){let e=s.attributes?.[cn]??"";return/^[1-9]\d*$/.test(e)&&Number(e)<=ha?1e3*Number(e):0}var B=s=>Math.max(
s.floor,(s.expired??0)+1),Pi=s=>!/^(inbox\/|settings\/|_)/.test(s),un=["newest","attributes","role","left","joinedMillis",
"hidden","hiddenAt","rewound","cleared","hiding","audience","clearedTo","recalled","unreached","dropped","leftAt","lostA\
fterMillis","muted","mutedUntilMillis","pinned","markedUnread","dialogAttributes","dialog","unsent","unreadMentions","ne\
xtMention","unsentTags","selections","expired","expiredMillis"],kt="tidemark.silent";function ae(s,e=0){return{id:s,priority:S.
Background,intervals:[],floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,
consumed:e,activityMillis:0,doubt:w.NoDoubt,listed:!1,fromNow:!1}}function ie(s,e){let t=Object.entries(s??{}).filter(([i,r])=>r!==void 0&&!e?.(i,r));return t.length>0?Object.fromEntries(
t):void 0}function Kt(s,e){let t=typeof e.muted=="boolean"?e:s;return ie({...s,muted:t?.muted,mutedUntilMillis:t?.mutedUntilMillis||
void 0,pinned:e.pinned??s?.pinned,markedUnread:e.markedUnread??s?.markedUnread,attributes:ie({...s?.attributes,...e.attributes})})}
function mn(s,e){let t={...s,attributes:ie(s?.attributes,(i,r)=>e.attributes?.[i]===r)};return t.muted===e.muted&&t.mutedUntilMillis===
e.mutedUntilMillis&&(t.muted=t.mutedUntilMillis=void 0),t.pinned===e.pinned&&(t.pinned=void 0),t.markedUnread===e.markedUnread&&
(t.markedUnread=void 0),ie(t)}function ve(s={},e){if(!e)return s;let t=Kt(s,e),i=e.muted===void 0?s.timed:void 0;return ie(
{...t,timed:i,attributes:ie(t?.attributes,r=>e.attributes?.[r]==="")})??{}}var xt=({payload:s})=>({muted:s===pe("true")});var de=(s=[],e)=>({summaries:s,replies:s,tags:new Set(e)}),Si=s=>s.summaries.length+s.tags.size>0,zt=()=>({pages:[],unrevised:[],
fresh:de(),asking:de(),wished:de(),countAt:0,reacted:0,sentMarks:new Map});function _i(s){s.selections=void 0,s.views=zt()}
function se(s,e){let{tag:t="",withoutReplies:i=!1}=e;return s.selections?.find(r=>Ye(r,e))??{tag:t,withoutReplies:i,gaps:[],
fetchedMillis:0}}function Jt(s,e){s.selections&&=s.selections.map(t=>({...t,gaps:e(t)}))}function Ai({views:s},e){for(let t of W(
e))for(let i of[s.fresh,s.asking])i.summaries=R(i.summaries,K(Qe(e))),i.tags.delete(t)}function Tt({views:s}){for(let e of[
s.fresh,s.asking])e.replies=[],e.tags.clear()}function Di({views:s}){s.fresh=de(),s.asking=de()}var Ri=(s,e)=>s.unsentTags?.
find(t=>t.tag===e)?.read??0;function Qt(s,e){s.unsentTags=s.unsentTags?.some(e)?s.unsentTags.filter(e):void 0}var Mt={refused:!1,unfollowable:!1,unackable:!1,unsettable:!1,resubscribed:!1},Yt={...Mt,subscribed:!1,probed:!1,hiddenAsked:!1,
unaccounted:!1,movedBack:!1};function Ot(s){let e=new Map(s.map(t=>[t.id,{t,turn:t.turn}]));return(t="")=>e.has(t)&&e.get(
t).turn===e.get(t).t.turn}var Pt="broadcast",ye=-1/0;function St(s,e){return Object.assign(ae(s.id),s,{saved:e,wanted:[],
uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,returned:!1,...Yt,expiryDue:0,copiesFrom:0,withheld:{last:0,millis:0},
views:zt()})}var L=s=>s.doubt!==w.NoDoubt||s.fromNow||!!s.joinedMillis;function $(s){s.doubt||=w.Suspected}function Ci(s,{
first:e,last:t}){s.wanted=A(s.wanted,g(Math.max(e,B(s)),Math.min(t,s.complete)))}function Li(s){return s.wanted.length>0&&
(s.wanted=s.intervals.reduce(R,s.wanted)),s.wanted}var Ei=s=>s.intervals.length>0||!!s.newest;function we(s,e){e>s.complete&&
(s.unreached=Math.max(s.unreached??0,e))}function _t(s){s.newest=void 0,s.unseen=!0,s.stale=!0}var Se=(s,e=0)=>le(s)?e+le(
s):void 0;function ar(s){s.markedUnread&&(s.unsent=Kt(s.unsent,{markedUnread:!1}))}var et=s=>!s.unackable&&(s.read>s.readAcked||
!!s.rewound||!!s.cleared);function fa(s,e,t){return Pe(t)&&!t.revision?.redacted&&!t.source?.gone&&u(t)>e.read&&N(t.sender)!==s.config.user}var Xt={
unread:0,unreadMentions:void 0,nextMention:void 0};function hn(s,e,t,i){fa(s,e,i)&&(t.unread++,rr(i,s.config.user)&&(t.unreadMentions=
(t.unreadMentions??0)+1,t.nextMention??=u(i)))}function pa(s,e,{revises:t,attributes:i}){return u(t)>e.read&&(!!e.unreadMentions||
rr({attributes:i},s.config.user))}function fn(s,e,t){let i=u(t);if(!(i<=e.counted||s.isFeed(e.id))){if(i!==e.counted+1||
t.revises?.redacted||pa(s,e,t)){e.uncounted=!0;return}hn(s,e,e,t),e.counted=i}}async function dr(s,e,t){let i=Math.max(e.
read+1,B(e)),r=e.selections&&e.newest&&t===e.complete?Math.min(t,u(e.newest)):t,n=se(e,{}).gaps;for(let a=i;a<=r;){let d=x(
e.intervals,a)??x(n,a);if(!d)return;a=d.last+1}let o={...Xt};for(let a of await s.read(e,g(i,r)))hn(s,e,o,a);return o}async function pn(s,e){
if(!e.uncounted||s.isFeed(e.id))return;let t=Math.max(e.complete,e.counted),i=await dr(s,e,t);i?(Object.assign(e,i),e.counted=
t):e.stale=!0,e.uncounted=!1}var At=(s,e)=>!!s.config.maxBehind&&(s.isConversation(e.id)||e.id===s.inbox);function Zt(s,e,t){return At(s,e)&&!L(e)&&t-
e.complete>s.config.maxBehind}function gn(s,e){return e.priority===S.Background||e.subscribed||e.probed||s.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||At(s,e)}var ga=100;function bn(s,e){let t=m(e.last_seq_id);return P(e.last_server_time)<s.joinedMillis?t:Math.max(0,t-ga)}function ji(s){
let e=String(s??"").replace("PARTICIPANT_ROLE_","").toLowerCase();return e&&e!=="unspecified"?e:void 0}function vn(s,{missed_seq_id:e="",
recalls:t}={}){/^\d{1,15}$/.test(e)&&we(s,m(e)),t==="none"&&we(s,s.complete+1)}var ei=400,yn=64,ti={with_previews:!0,max_bytes:262144},wn=(s,e)=>JSON.stringify(s)===JSON.stringify(e),ba=s=>s.left&&s.
doubt===w.Restored&&!s.leftAt,Ii=class{constructor(e,t,i,r,n,o,a){this.ledger=e;this.link=t;this.outbox=i;this.restore=r;
this.resets=n;this.stream=o;this.marks=a}ledger;link;outbox;restore;resets;stream;marks;pageToken="";unlisted=new Map;#e=yn;reset(){
this.pageToken="",this.unlisted=new Map,this.#e=yn}async#t(e,t,i=0){let r=m(t.last_seq_id);if(!e.left&&(e.probed=!0,r<i&&
$(e),this.ledger.account.missed&&Ei(e)&&!this.ledger.isFeed(e.id)&&we(e,r),e.joinedMillis&&this.link.hasWholeInbox()&&await this.
stream.placeJoined(e,bn(e,t)),!L(e))){if(this.ledger.isFeed(e.id)){await this.stream.raiseFloor(e,m(t.first_seq_id)),(Zt(
this.ledger,e,r)||this.link.dialogs&&this.link.live)&&(e.announced=Math.max(e.announced,r));return}e.announced=Math.max(
e.announced,r),(e.activityMillis===0||Zt(this.ledger,e,r))&&(e.activityMillis=P(t.last_server_time)),await this.#s(e,t),
e.left||await this.#i(e,t)}}async#i(e,t){let i=m(t.last_seq_id),r=m(t.read_seq_id),n=Math.max(m(t.first_seq_id),m(t.floor_seq_id));
!e.overtaken&&e.readAcked>=e.read&&r<e.read&&(e.read=e.readAcked=r),!e.overtaken&&e.role&&!e.cleared&&n>0&&(e.floor=Math.
min(e.floor,n));let o=r<e.read||!!e.rewound||!!e.cleared;if(e.stale=e.overtaken||i<e.complete||o&&!e.unackable,e.stale||=
e.unseen&&this.link.dialogs&&this.hasPreviews(),await this.marks.takeMarks(e,r,n),e.stale)return;e.unread=m(t.unread),e.
unreadMentions=m(t.unread_mentions)||void 0,e.nextMention=m(t.next_mention_seq_id)||void 0;let a=await dr(this.ledger,e,
i);B(e)>e.floor&&Object.assign(e,a),a&&a.unread!==e.unread&&!e.unackable&&$(e),e.counted=i,e.uncounted=!1}beginList(){this.
link.listed=!0,this.pageToken="",this.unlisted=kn([...this.ledger.timelines.values()])}async takeListed(e){let t=e.timeline??
"",i=this.unlisted.get(t);this.unlisted.delete(t);let r=this.ledger.change(t);if(!(!r&&i!==void 0)){if(r??=await this.ledger.
create(t,m(e.last_seq_id)),r.left){if(r.overtaken)return;r.returned||=!r.leftAt,this.resets.readmit(r),r.overtaken=!1}r.
listed=!0,Tt(r),await this.#t(r,e,i)}}takeUnlisted(e,t){if((ba(e)||this.ledger.account.missed&&(e.left||e.role||this.ledger.
isConversation(e.id)))&&we(e,e.complete+1),e.left||this.ledger.isFeed(e.id)){e.listed=!1;return}if(e.stale=!0,e.role&&e.
overtaken){this.link.dialogs&&this.link.relist();return}e.listed=!1;let i=this.ledger.account.missed||e.doubt===w.Restored,
r=n=>n.timeline===e.id&&n.state==="sent";i||=t&&e.refused&&this.outbox.operations.some(r),(e.role&&(t||i)||i&&this.ledger.
isConversation(e.id)&&e.announced>0)&&(e.unaccounted=!0,e.unseen=!0,e.refused=!1)}async endList(){this.link.listed&&(await this.
restore.leaveAgain(),this.link.setMissed(!1))}cursorsFailed(e,t){if(!e.with_previews||t?.title!=="INVALID_ARGUMENT")return this.
link.pause(t);this.#e=Math.floor(((e.timelines?.length??0)+2)/4)}askCursors(e){let t=e.slice(0,ei),i=this.link.greeted&&
this.hasPreviews(),r=i&&t[0].unseen;i&&(t=t.filter(d=>d.unseen===r)),r&&(t=t.slice(0,this.#e));let n=kn(t),o=Ot(t),a={reader:this.
ledger.config.user,timelines:[...n.keys()],...r&&ti};this.link.ask("count",{list_cursors:a},async({list_cursors:d,problem:l})=>{
if(!d)return this.cursorsFailed(a,l);this.resets.takeHistory(d.history),this.learnVersion(d),this.link.greeted=!0;for(let c of d.
cursors??[])o(c.timeline)&&await this.#t(this.ledger.change(c.timeline),c,n.get(c.timeline));for(let{timeline:c}of d.failed??
[])o(c)&&await this.#r(this.ledger.change(c),n.get(c))})}async#r(e,t){e.probed=!0,await this.stream.placeJoined(e,0),t>0||
e.unaccounted?$(e):e.stale=!1}async#s(e,t){if(!t.preview)return;let i=t.preview.newest??void 0,r=Object.keys(t.preview.attributes??
{}).length>0?t.preview.attributes:void 0;wn(e.attributes,r)||(e.attributes=r),e.unseen=e.overtaken||m(t.last_seq_id)<e.complete,
!e.unseen&&(e.previewed=m(t.last_seq_id),e.dialog?.exists&&i&&(e.activityMillis=0),e.activityMillis=Math.max(e.activityMillis,
P(i?.server_time)),wn(e.newest,i)||(e.newest=i),await this.stream.takeRole(e,t))}hasPreviews(){return this.link.modern&&
this.#e>0}learnVersion(e){this.link.modern||m(e.cursors?.[0]?.first_seq_id)===0||(this.link.modern=!0,this.link.listed=!1)}};
function kn(s){for(let e of s)e.overtaken=!1;return new Map(s.map(e=>[e.id,e.announced]))}var va=200,ya=32768,xn=64,wa=24*36e5,qi=class{constructor(e,t,i,r,n){this.ledger=e;this.link=t;this.resets=i;this.cursors=
r;this.fallback=n}ledger;link;resets;cursors;fallback;#e={};get synced(){return!!this.#e.synced}beginListing(){let{dialogs:e}=this.
link;this.cursors.reset();let t=!!this.ledger.account.forgotten?.length;for(let o of this.ledger.timelines.values())t||=
o.listed&&!o.dialog?.exists,o.unseen||=o.stale&&e;(t||!e)&&this.link.relist();let{token:i,inboxMillis:r=0}=this.ledger.account,
n=!!i&&Math.abs(this.ledger.now-r)<wa;this.#e={resumes:n,inboxFrom:this.ledger.timelines.get(this.ledger.inbox).complete}}greet(){
if(this.#e.resumes&&this.ledger.account.token)return this.#i(ya);this.link.greeted=this.#e.resumes=!1,this.#e.inboxAsked=
!0,this.cursors.askCursors([this.ledger.timelines.get(this.ledger.inbox)])}#t(e){return e>Math.min(xn,this.ledger.config.
maxBehind||xn)}mayBeFlooded(){let{inboxFrom:e=0}=this.#e,t=this.ledger.timelines.get(this.ledger.inbox);return!this.link.
dialogs||this.link.live||t.probed?!1:At(this.ledger,t)&&this.#t(t.complete-e)}list(){let{dialogs:e,changed:t}=this.link,
{inboxAsked:i,syncAt:r=0}=this.#e,n=this.link.listed&&!this.cursors.pageToken;if(!e)return this.#d();n&&!t||!this.link.hasWholeInbox()||
(!this.ledger.account.token&&!i?this.greet():n&&this.ledger.now<r?this.ledger.wakeAt(r):this.#i(ti.max_bytes))}#i(e){let t=!this.
link.listed||!this.cursors.pageToken;t&&(this.cursors.beginList(),this.link.changed=!1,this.#e.syncAt=this.ledger.now+va);
let i={user:this.ledger.config.user,sync_token:this.cursors.pageToken||this.ledger.account.token,with_previews:!0,max_bytes:e};
this.link.ask("count",{sync_dialogs:i},({sync_dialogs:r,problem:n})=>{if(this.link.dialogs)return r?this.#r(r,t):be(n)||
!E(n)?this.fallBack():(this.link.listed&&=!t,this.link.pause(n))})}async#r(e,t){if(this.link.modern=!0,this.#e.resumes=!1,
this.resets.takeHistory(e.history),e.from_start&&this.ledger.account.token&&(this.ledger.setToken(),this.ledger.endRefusals()),
!!this.link.listed){if(e.from_start&&!t)return this.link.relist();if(!this.#e.inboxAsked&&this.#s(e)){this.link.greeted=
this.link.listed=!1;return}this.link.greeted=!0,await this.#n(e)}}#s(e){let t=0;for(let r of e.dialogs??[]){let n=this.ledger.
timelines.get(r.timeline??"");if(!n||n.left||n.role!==ji(r.role))return!0;t+=Math.max(0,m(r.last_seq_id)-n.complete)}let i=r=>this.
ledger.timelines.has(r)&&!this.ledger.timelines.get(r).left;return e.from_start||e.has_more||e.removed?.some(i)||!this.link.
live&&this.#t(t)}async#n(e){e.from_start&&(this.ledger.account.forgotten=void 0,this.ledger.storeAccount());for(let t of e.
removed??[]){this.link.setForgotten(t,!1);let i=this.ledger.change(t);i&&(i.dialog=void 0,this.cursors.takeUnlisted(i,!0))}
for(let t of e.dialogs??[])await this.#o(t);e.has_more?this.cursors.pageToken=e.sync_token??"":this.link.listed&&await this.#a(
e.sync_token)}async#o(e){await this.cursors.takeListed({...e,last_server_time:e.active_at,preview:{...e.preview,role:e.role}});
let t=this.ledger.change(e.timeline);this.link.setForgotten(e.timeline??"",!t),t&&(t.dialog=ie({exists:!0,muted:e.muted,
mutedUntilMillis:P(e.muted_until),pinned:e.pinned,markedUnread:e.marked_unread,attributes:e.attributes,hiddenBefore:m(e.
hidden_before_seq_id),timed:!!e.muted_until||void 0}),!t.hiding&&t.doubt!==w.Restored&&(t.hiddenAt=t.dialog.hiddenBefore||
void 0),m(e.last_seq_id)>=t.complete&&(t.activityMillis=P(e.active_at)),L(t)?t.stale=t.unseen=!0:this.link.v2&&!t.left&&
t.complete===m(e.last_seq_id)&&(t.digest||=ka(e)))}async#a(e){let{synced:t,inboxAsked:i}=this.#e;for(let r of[...this.cursors.
unlisted.keys()].sort(te)){let n=this.ledger.timelines.get(r);if(!n)continue;let o=r===this.ledger.settings&&n.priority>
S.Background;if(this.ledger.isSynced(n)&&n.left&&!n.overtaken?this.resets.readmit(this.ledger.change(r)):this.ledger.isSynced(
n)||o&&!n.stale&&!i?n.probed=!0:(!this.ledger.account.token||!t)&&(this.ledger.change(r).dialog=void 0,this.cursors.takeUnlisted(
n,!t)),!this.link.listed)return}i&&(this.ledger.account.inboxMillis=this.ledger.now,this.ledger.storeAccount()),this.cursors.
pageToken="",this.#e.synced=!0,this.#e.inboxAsked=!1,await this.cursors.endList(),this.ledger.setToken(e)}takeDialogsChanged({
access:e}){this.link.resync(),this.#e.retryAt&&=this.ledger.now,e&&(this.link.grants++,this.ledger.endRefusals())}fallBack(){
this.link.relist(),this.cursors.pageToken="",this.link.dialogs=this.link.changed=!1,this.#e={retryAt:this.ledger.now+6e4}}#d(){
let{retryAt:e}=this.#e;if(!this.link.listed||this.cursors.pageToken)return this.fallback.listCursors();if(e){if(this.ledger.
now<e)return this.ledger.wakeAt(e);this.#e.retryAt=this.ledger.now+6e4,this.link.ask("count",{sync_dialogs:{user:this.ledger.
config.user,max_bytes:1}},t=>{t.sync_dialogs&&(this.link.relist(),this.link.dialogs=!0,this.link.changed=!1,this.#e={})})}}mayList(){
let e=this.ledger.timelines.get(this.ledger.inbox);return this.ledger.account.restored?this.link.hasWholeInbox()&&(e.doubt===
w.NoDoubt||e.refused):!0}};function ka({digest:s,preview:e,last_seq_id:t}){return s||u(e?.newest)===m(t)&&e?.newest?.digest||
""}var Ui=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.resets=i;this.stream=r;this.marks=n;this.cursors=o}ledger;link;resets;stream;marks;cursors;listCursors(){
this.cursors.pageToken||this.cursors.beginList();let e=this.cursors.hasPreviews()&&ti,t={reader:this.ledger.config.user,
page_size:ei,page_token:this.cursors.pageToken,...e};this.cursors.pageToken="",this.link.ask("count",{list_cursors:t},async({
list_cursors:i,problem:r})=>{if(!i)return this.link.listed=!1,this.cursors.cursorsFailed(t,r);this.resets.takeHistory(i.
history),this.cursors.learnVersion(i);for(let n of i.cursors??[])await this.cursors.takeListed(n);this.cursors.pageToken=
i.next_page_token??"",this.cursors.pageToken||await this.#e()})}async#e(){for(let t of this.cursors.unlisted.keys()){let i=this.
ledger.change(t);i&&this.cursors.takeUnlisted(i,!0)}let e=this.ledger.timelines.get(this.ledger.settings);e?.priority&&this.
stream.takeMutes(await this.ledger.read(e,g(1))),await this.cursors.endList()}askHidden(e){let t={reader:this.ledger.hiddenReader(),
timelines:e.map(i=>i.id)};this.link.ask("count",{list_cursors:t},({list_cursors:i,problem:r})=>{if(!i&&E(r))return this.
link.pause(r);for(let n of e)n.hiddenAsked=!0;for(let n of i?.cursors??[])this.marks.takeHidden(n)})}};function Tn(s,e){
if(!e&&s.announced>=s.floor)return!1;let t=!s.newest&&s.unread===0&&(s.floor>1||s.complete===0);return s.listed&&!s.hiddenAsked&&
(s.hiddenAt??0)<s.floor&&t}var xa=500,Ta=6e4,Fi=class{constructor(e,t){this.ledger=e;this.outbox=t}ledger;outbox;#e=0;isDue(e){return this.ledger.clusterMillis(
e)>=this.#e}setClockOffset(e){if(!(Math.abs(e-(this.ledger.account.offsetMillis??0))<=xa)){this.ledger.account.offsetMillis=
e,this.ledger.storeAccount(),this.#e=0;for(let t of this.ledger.timelines.values())t.expiryDue=0}}#t(e,t){let i=Se(e,P(t.
server_time));return this.ledger.hasPassed(i)||(e.expiryDue=Math.min(e.expiryDue,i)),this.ledger.hasPassed(i)}async reviewLifetimes(){
let e=this.ledger.clusterMillis(),t=new Set(this.ledger.touched),i=r=>this.#e=Math.min(this.#e,r);if(e>=this.#e){this.#e=
1/0;for(let r of this.ledger.timelines.values())e>=r.expiryDue?t.add(r):i(r.expiryDue)}for(let r of[...t].sort((n,o)=>te(
n.id,o.id)))this.ledger.timelines.has(r.id)&&(await this.#r(r),i(r.expiryDue));for(let r of this.outbox.operations){let n=this.#i(
r);!n||r.state==="sending"||(this.ledger.hasPassed(n)?this.outbox.remove(r):i(n))}this.#e<1/0&&this.ledger.wakeAt(this.ledger.
now+Math.min(this.#e-e,Ta))}#i(e){let t=this.ledger.timelines.get(e.timeline);return e.kind!=="edit"||!le(t)?e.expiresMillis:
e.target<=(t.expired??0)?Se(t,t.expiredMillis):e.expiresMillis??Se(t,this.ledger.clusterMillis(e.sinceMillis))}async#r(e){
if(e.expiryDue=1/0,this.#s(e),e.expired&&!e.withheld.until&&!this.ledger.hasPassed(Se(e,e.expiredMillis))&&(this.ledger.
change(e.id),e.expired=e.expiredMillis=void 0,e.stale=e.unseen=!0,Di(e)),!le(e))return;await this.#o(e);let t;for await(let i of this.
ledger.walk(e,1)){if(!this.#t(e,i))break;t=i}e.newest&&this.#t(e,e.newest)&&(u(e.newest)>u(t)&&(t=e.newest),e.newest=void 0,
Object.assign(e,Xt)),t&&this.#n(e,u(t),P(t.server_time))}#s(e){let t=e.withheld;t.last>0&&(u(e.newest)<=t.last&&(e.newest=
void 0),this.#n(e,t.last,t.millis),t.last=0),this.ledger.hasPassed(t.until)&&(t.until=void 0,this.ledger.change(e.id)),e.
expiryDue=Math.min(e.expiryDue,t.until??1/0)}#n(e,t,i){let r=g(1,t);this.ledger.drop(this.ledger.change(e.id),r),e.wanted=
R(e.wanted,r),!(r.last<B(e))&&(this.ledger.emit({kind:"expired",timeline:e.id,from:B(e),to:r.last}),e.expired=r.last,e.expiredMillis=
i,e.uncounted=!0)}async#o(e){let t=this.ledger.timelines.get(this.ledger.inbox);if(!(!t||this.ledger.isConversation(e.id))){
for await(let i of this.ledger.walk(t,e.copiesFrom))if(e.copiesFrom=u(i),!(i.source?.timeline!==e.id||i.source.gone)){if(!this.#t(
e,i))return;this.ledger.put(this.ledger.change(t.id),{...ge(i,{}),source:{...i.source,gone:!0}})}}}};var Ma=256,lr=1e3,Oa=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SYNC_PRIORITY_HIGH"],Ni=class{constructor(e,t,i,r,n){this.
ledger=e;this.link=t;this.holes=i;this.resets=r;this.stream=n}ledger;link;holes;resets;stream;pull(e){let t=e.reduce((a,d)=>Math.
min(a,this.holes.pullAt(d)),1/0);if(this.ledger.now<t)return this.ledger.wakeAt(t);let i=e.slice(0,Ma),r=i.map(a=>{let d=this.
holes.missing(a);return this.holes.forgetRevised(a),{timeline:a.id,after_seq_id:String(d[0].first-1),priority:Oa[a.priority],
only:d.map(l=>({first:String(l.first),last:String(l.last)}))}});this.ledger.stats.pulls++;let n=Ot(i),o={reader:this.ledger.
config.user,limit:lr,have:r};this.link.ask("pull",{sync:o},async({sync:a,problem:d})=>{if(a)return this.#e(i,n,a);let l=i.
find(({id:c})=>c===d?.metadata?.timeline);if(!l)return this.link.pause(d);n(l.id)&&(d?.title==="PERMISSION_DENIED"&&await this.
stream.concludeRemoval(this.ledger.change(l.id))||(l.refused=this.link.failedFor(this.ledger.change(l.id),d)))})}async#e(e,t,i){
this.resets.takeHistory(i.history);let r=new Map(i.timelines?.map(n=>[n.timeline?.timeline,n]));for(let n of e){if(!t(n.
id))continue;let o=r.get(n.id),a=this.ledger.change(n.id).floor;if(L(n))continue;await this.stream.raiseFloor(n,Math.max(
m(o?.timeline?.first_seq_id),m(o?.cursor?.floor_seq_id)));let d=o?.messages??[];await this.stream.fill(n,d,o?.previous_digest);
for(let l of d)await this.stream.take(n,{message:l});d.length===0&&n.floor===a&&!(o??i).has_more&&$(n)}}};var Pa=256,Mn=32,On=8,Sa=1e3,Bi=class{constructor(e,t){this.ledger=e;this.link=t}ledger;link;#e=new Set;#t=0;#i;reset(){
this.#e.clear(),this.#t=0,this.#i=void 0}opens({id:e,priority:t}){let i=t===S.OnScreen&&this.ledger.isConversation(e)&&!this.
ledger.isFeed(e);return this.link.v2&&i&&(this.#e.has(e)||this.#e.size<Mn)}lacks(e){return e.priority===S.Background||e.
unfollowable?!1:!e.subscribed||this.#e.has(e.id)!==this.opens(e)}subscribe(e){let t=e.slice(0,Pa);for(let i of t)i.subscribed=
!0,this.#e.delete(i.id);this.link.ask("subscribe",{subscribe:{timelines:t.map(Pn)}},i=>{i.done||this.#o(t,i.problem)})}open(e=[],t=[]){
if(e.length===0||this.#t>=On)return!1;for(let i of t)this.link.unfollow(i);for(let i of e)this.#t<On&&this.opens(i)&&this.#r(
i);return!0}#r(e){e.subscribed=!0,this.#n();let t=this.link.unfollowed.splice(0,Mn);for(let i of t)this.#e.delete(i);this.#e.
add(e.id),this.#t++,this.#i=void 0,this.link.ask("open",{open:{follow:Pn(e),close:t}},({opened:i,problem:r})=>{if(this.#t--,
i)return this.#s(e.id,i);this.#e.delete(e.id),this.link.unfollowed.push(...t),this.#o([e],r)})}#s(e,{marks:t=[],next_page_token:i}){
let r=n=>this.ledger.emit({kind:"news",frame:n});for(let n of t)n.reader!==this.ledger.hiddenReader()&&r({receipt:{...n,
timeline:e}});i&&r({opened:{next_page_token:i}})}unsubscribe(e){if(this.#n(),this.link.unfollowed.length===0&&!e){this.#i=
void 0;return}if(this.#i??=this.ledger.now+Sa,this.link.v2&&!this.ledger.isDue(this.#i))return;this.link.unfollowed.length===
0&&this.link.unfollow(e);let t=this.link.unfollowed.shift();this.#e.delete(t),this.link.ask("unsubscribe",{unsubscribe:t},
()=>{})}ended(e,t){if(e.subscribed=!1,this.#e.delete(e.id),!e.left){if(e.role&&!e.resubscribed&&t.title==="PERMISSION_DE\
NIED"){e.resubscribed=!0;return}e.unfollowable=this.link.failedFor(e,t),this.link.live||=e.unfollowable&&e.id===this.ledger.
inbox}}#n(){this.link.unfollowed=this.link.unfollowed.filter(e=>!this.ledger.timelines.get(e)?.subscribed)}#o(e,t){this.
link.pause(t);for(let i of e)i.subscribed=!1,this.ledger.change(i.id)}};function Pn(s){let e=s.fromNow?0:s.complete;return{
timeline:s.id,after_seq_id:String(e),newest:s.fromNow,digest:e?s.digest:""}}var ii="a",Hi=s=>"t"+s,Rt=(s,e)=>`m${s}${cr(e)}`,Be=(s,e)=>`s${s}${cr(e)}`,si=s=>"p"+s,Wi=s=>"o"+cr(s),cr=s=>s.toString(
16).padStart(16,"0");async function _e(s,e,t){return(await s.scan(e,t)).map(([i,r])=>{try{let n=JSON.parse(r);if(n?.constructor!==
Object)throw new TypeError("no object");return n}catch(n){throw Ct(`the record ${JSON.stringify(i)} cannot be read`,n)}})}
function Ct(s,e){return new T("CORRUPT","the local store is damaged: "+s,{cause:e})}var $i=()=>new T("NEWER","the local \
store was written by a newer version");async function Sn(s,e,t){let[i]=await _e(s,ii,ii),r=i??{layout:t.length,reader:e,
history:""},n=()=>({deletes:[],puts:new Map([[ii,JSON.stringify(r)]])});if(i||await s.commit(n()),r.reader!==e)throw new T(
"OTHER_ACCOUNT","the local store belongs to another account: "+r.reader);if(!(r.layout>=0&&r.layout<=t.length))throw $i();
for(let o of t.slice(r.layout)){r.layout++;let a=n();await o(s,a),await s.commit(a)}return r}var Gi=s=>s.commit({deletes:[
["","\uFFFF"]],puts:new Map});function Vi({history:s}){let[,e,t]=/^(.+)\/(\d+)$/s.exec(s)??[];return e?{cluster_id:e,epoch:Number(t)}:void 0}var _a=16,Aa=6e4,ri=s=>({count:m(s?.count),last:m(s?.last_seq_id),read:m(s?.read_seq_id),unread:m(s?.unread),firstUnread:m(
s?.first_unread_seq_id)}),zi=s=>({seq:s,at:0,reactions:[],replies:ri()}),Ki=class{constructor(e){this.ledger=e}ledger;storeSelection(e,t){
let i=e.selections??[],r=a=>a.tag&&this.ledger.now-a.fetchedMillis>Aa,n=i.slice(0,-_a).filter(r);for(let{tag:a}of n)a!==
t.tag&&e.views.fresh.tags.delete(a);let o=i.filter(a=>!n.includes(a)&&!Ye(a,t));e.selections=[...o,{...t,fetchedMillis:this.
ledger.now}]}async noteTags(e,t){if(this.ledger.isFeed(e.id))return;let i=K(u(t));e.views.fresh.summaries=A(e.views.fresh.
summaries,i),Ai(e,t),Jt(e,n=>!n.tag||Xe(n,t)?n.gaps:A(n.gaps,i));let r=U(t);r&&N(t.sender)===this.ledger.config.user&&await this.#t(
e,u(t),r),bt(t)&&await this.#e(e,t)}async#e(e,{revises:t,attributes:i}){let r=K(u(t));e.views.unrevised=R(e.views.unrevised,
r),Jt(e,o=>Ye(o,{})||!Xe(o,{attributes:i})?o.gaps:R(o.gaps,r));let n=await this.ledger.get(e,r.first);(!n||m(n.revision?.
revision)+1!==m(t.revision))&&Di(e),Ai(e,n),Ai(e,{attributes:i})}readSummaries(e,{first:t,last:i}){return _e(this.ledger.
store,Be(e.id,t),Be(e.id,i))}async changeSummary(e,t,i){if(!x(e.intervals,t))return;let r=Be(e.id,t),n=this.ledger.batch.
puts.get(r),o=this.ledger.batch.deletes.some(([d,l])=>d<=r&&r<=l),a=zi(t);n?a=JSON.parse(n):o||(a=(await this.readSummaries(
e,K(t)))[0]??a),await i(a),this.ledger.batch.puts.set(r,JSON.stringify(a))}#t(e,t,i){return e.views.reacted=t,this.changeSummary(
e,i.target,r=>t>r.at&&ur(r,i))}async takeSummaries(e,t,i,r){let{fresh:n,asking:o,wished:a,reacted:d}=e.views;if(!(r<d)){
for(let l of t)this.ledger.deleteKey(Be(e.id,l)),a.summaries=R(a.summaries,K(l)),x(o.summaries,l)&&x(e.intervals,l)&&(n.
summaries=A(n.summaries,K(l))),x(o.replies,l)&&(n.replies=A(n.replies,K(l)));for(let l of i){let c=(l.reactions??[]).map(
b=>({key:b.key,count:m(b.count),own:!!b.own})),h=ri(l.replies);await this.changeSummary(e,u(l),b=>Object.assign(b,{at:r,
reactions:c,replies:h}))}}}async readBack(e,t,i,r,n){let o={messages:[],next:i.last,lacks:r,passed:0,uncounted:0},{gaps:a}=se(
e,t),d=se(e,{}).gaps,l=new Map;for(let c=1;o.next>=i.first;c++){let{next:h}=o,b=x(a,h)??x(d,h);if(b){o.next=b.first-1,c=
0;continue}if(o.lacks===0||!x(e.intervals,h))break;if(!l.has(h)){let V=t.tag?c:Math.max(o.lacks,o.passed);for(let ne of await this.
ledger.read(e,g(ln(e.intervals,h,V),h)))l.set(u(ne),ne)}let I=l.get(h),_=Xe(t,I);if(!_&&o.passed>=n)break;_&&this.ledger.
isMessage(I)&&o.messages.push(I),o.next--,_&&(Pe(I)||t.tag)?o.lacks--:(o.passed++,_&&o.uncounted++)}return o.messages.reverse(),
o}async shownCount(e,t,i){if(!i||i.last<B(e))return ri();let r={...i,read:Math.max(i.read,Ri(e,t))},n=Math.max(r.read+1,
B(e));if(i.unread===0||i.firstUnread>=n)return r;let o=await this.readBack(e,{tag:t},g(n,i.last),1/0,1/0),a=o.messages.filter(
d=>Pe(d)&&N(d.sender)!==this.ledger.config.user);return o.next>=n?r:{...r,unread:a.length,firstUnread:u(a[0])}}};function ur(s,{
key:e,removed:t}){s.reactions.some(i=>i.key===e)||s.reactions.push({key:e,count:0,own:!1}),s.reactions=s.reactions.map(i=>i.
key===e?{key:e,count:i.count-Number(i.own)+ +!t,own:!t}:i).filter(i=>i.count>0)}var Lt=class{#e;constructor(e){this.#e=Array.from(e,t=>t.charCodeAt(0))}raw(e){for(let t of e)this.#e.push(t);return this}fixed(e,t){
let i=atob(e??"");for(let r=0;r<t;r++)this.#e.push(i.charCodeAt(r)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let t=BigInt(e);return this.u32(Number(BigInt.asUintN(32,t>>32n))).u32(Number(BigInt.asUintN(
32,t)))}text(e=""){let t=H(e);return this.u32(t.length).raw(t)}async hash(e){return pe((await ft(new Uint8Array(this.#e))).
subarray(0,e))}},Et=s=>new Lt(`tidemark timeline 1
`).raw(H(s)).hash(16),jt=s=>new Lt("").raw(H(s)).hash(18);async function tt(s){if(s.revision)return s.revision.original_content_hash??
"";if(s.withheld)return s.withheld.content_hash??"";let e=Object.entries(s.attributes??{}).sort(([i],[r])=>te(i,r)),t=new Lt(
`tidemark content 1
`).text(s.sender).text(s.type).u32(e.length);for(let[i,r]of e)t.text(i).text(r);return s.client_time?t.raw([1]).u64(pt(s.
client_time)):t.raw([0]),t.raw(await ft(er(s.payload))).hash(32)}async function Da(s,e){let{source:t,revises:i}=e;if(!t&&
i?.compacted)return e.digest??"";let r=new Lt(`tidemark ${t?"reference":i?"revision":"message"} 1
`);return r.fixed(s,16).u64(e.seq_id).u64(e.server_time?pt(e.server_time):1n<<63n).text(e.message_id),t?r.text(t.timeline).
u64(t.seq_id).fixed(t.digest,16):i?r.text(e.sender).u64(i.seq_id).u64(i.revision).fixed(i.content_hash,32):r.fixed(await tt(
e),32).raw([0]),r.hash(16)}async function ni(s,e){let t=await Da(s,e).catch(()=>"");return!!t&&t===e.digest}var An=ae(""),Dn=Object.keys(An),_n=[...Dn,...un],mr=256,Qi=(s=[],e)=>s.filter(t=>t!==e),hr=(s,e)=>[...Qi(s,e),e].slice(
-mr),Yi=256,Ra=1e4,Ji=class{constructor(e,t,i){this.config=e;this.store=t;this.account=i;this.settings="settings/"+e.user,
this.inbox="inbox/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}config;store;account;stats={pulls:0,differences:0,
strangers:0};timelines=new Map;pending=new Set;setBack=0;settings;inbox;deviceInbox;now=0;out;batch;touched=new Set;#e=new Map;async load(){
let e=new Map((await _e(this.store,"p","q")).map(t=>[t.timeline,t]));for(let t of await _e(this.store,"t","u")){if(Dn.some(
i=>typeof t[i]!=typeof An[i]))throw Ct("a timeline lacks a field");e.has(t.id)&&(t.newest=e.get(t.id)),this.timelines.set(
t.id,St(t,t))}}isFeed(e){return e===this.inbox||!this.config.withoutPushes&&(e===Pt||e===this.deviceInbox)}isConversation(e){
return e.startsWith(this.config.conversations||"conv/")}mayHaveDialog(e){return Pi(e)&&!this.isFeed(e)}isSynced(e){return!!this.
account.token&&!!e.dialog?.exists}get reader(){return this.account.reader}hiddenReader(){return this.config.user+"#tidem\
ark.hidden"}acknowledges(e){return e!==Pt||!!this.config.withoutPushes}change(e=""){let t=this.timelines.get(e);return t&&
this.touched.add(t),t}async create(e,t){let i=St(ae(e,t));return i.stale=e!==this.inbox,i.unseen=!0,t===0&&(i.digest=await Et(
e)),this.timelines.set(e,i),this.touched.add(i),i}begin(e){this.now=e,this.out={frames:[],events:[],changed:[]},this.batch=
{deletes:[],puts:new Map}}save(e){if(_n.every(i=>e[i]===e.saved?.[i]))return;let t=_n.filter(i=>e[i]!==void 0);e.saved=Object.
fromEntries(t.map(i=>[i,e[i]])),this.batch.puts.set(Hi(e.id),JSON.stringify({...e.saved,newest:void 0}))}async commit(){
for(let[e,t]of this.#e)for(let[i,r]of t)this.batch.puts.set(Rt(e,i),JSON.stringify(r));return this.touched.clear(),this.#e.
clear(),this.batch.puts.size+this.batch.deletes.length>0&&await this.store.commit(this.batch),this.out}storeAccount(){this.
batch.puts.set(ii,JSON.stringify(this.account))}deleteKey(e){this.batch.puts.delete(e),this.batch.deletes.push([e,e])}emit(e){
this.out.events.push(e)}wakeAt(e){this.out.wake=Math.min(e,this.out.wake??e)}isDue(e){return this.now<e&&this.wakeAt(e),
this.now>=e}async read(e,t){let i=this.#e.get(e.id),r=[],n;for(let o of wt(e.intervals,t))for(let a=o.first;a<=o.last;a++){
let d=i?.get(a)??(n??=await this.#t(e.id,a,t.last)).get(a);if(!d)throw Ct(`message ${a} of ${e.id} is missing`);r.push(d)}
return r}async#t(e,t,i){let r=await _e(this.store,Rt(e,t),Rt(e,i));return new Map(r.map(n=>[u(n),n]))}async get(e,t){return x(
e.intervals,t)&&(await this.read(e,g(t,t)))[0]}async shown(e,t){return await this.get(e,t)??(u(e.newest)===t?e.newest:void 0)}put(e,t){
if(this.#s(e,t))return;let i=u(t);this.#e.has(e.id)||this.#e.set(e.id,new Map);let r=bt(t)||this.refersToConversation(t)?
ge(t,{}):t;this.#e.get(e.id).set(i,r),this.#r(e,r),r===t&&this.#i(t),e.intervals=A(e.intervals,g(i,i))}clusterMillis(e=this.
now){return e-this.setBack+(this.account.offsetMillis??0)}#i(e){let t=this.timelines.get(e.source?.timeline??"");!t||e.source?.
gone||(t.copiesFrom=Math.min(t.copiesFrom,u(e)),le(t)&&this.change(t.id))}#r(e,t){let[i,r]=[u(t),u(e.newest)];!Pe(t)||this.
isFeed(e.id)||i<r||i===r&&m(t.revision?.revision)<m(e.newest?.revision?.revision)||(r>0||i===e.complete)&&(e.newest=t)}refersToConversation(e){
return!!e.source&&this.isConversation(e.source.timeline??"")}dropSummaries(e,t){let[i,r]=[Be(e.id,t.first),Be(e.id,t.last)];
for(let n of this.batch.puts.keys())i<=n&&n<=r&&this.batch.puts.delete(n);this.batch.deletes.push([i,r]),e.views.fresh.summaries=
R(e.views.fresh.summaries,t)}drop(e,t){if(wt(e.intervals,t).length===0)return;e.intervals=R(e.intervals,t),this.dropSummaries(
e,t),this.batch.deletes.push([Rt(e.id,t.first),Rt(e.id,t.last)]);let i=this.#e.get(e.id);i?.forEach((r,n)=>x(e.intervals,
n)||i.delete(n))}isWithheld(e){return!!e.withheld&&!this.refersToConversation(e)}#s(e,t){if(!this.isWithheld(t))return!1;
let i=e.withheld;if(e.wanted=R(e.wanted,g(u(t),u(t))),i.until=this.clusterMillis()+Ra,t.source)return!0;let r=u(t.revises??
t);return r>i.last&&Object.assign(i,{last:r,millis:P(t.server_time)}),!t.revises}async*walk(e,t){let i=1;for(let r of e.
intervals)for(let n=Math.max(t,r.first);n<=r.last;n+=i,i=Math.min(2*i,Yi))yield*await this.read(e,g(n,Math.min(r.last,n+
i-1)))}storePreview(e){u(e.newest)<e.floor&&(e.newest=void 0),e.newest!==e.saved?.newest&&(e.newest?this.batch.puts.set(
si(e.id),JSON.stringify(e.newest)):this.deleteKey(si(e.id)))}async fitsBetween(e,t,i){let r=await this.get(e,u(t)-1),n=await this.
get(e,u(t)+1);return r&&(i=r.digest),(!i||await ni(i,t))&&(!n||ni(t.digest??"",n))}damaged(e,t){this.stats.differences++,
this.emit({kind:"damaged",timeline:e.id,to:t}),$(e)}known(e){let t=this.change(e);return!t&&e!==Pt&&this.stats.strangers++,
t}isParticipation(e){return e.type==="tidemark.participation"&&e.timeline===this.inbox&&!e.source&&!e.sender}isMessage(e){
return!e.revises&&!this.isParticipation(e)}hasPassed(e=1/0){return e<=this.clusterMillis()}mutedBy({kind:e="append",timeline:t,
type:i}){if(!(e!=="append"||t!==this.settings||!i?.startsWith("mute/")))return this.timelines.get(i.slice(5))}setToken(e){
this.account.token!==e&&(this.account.token=e,this.storeAccount())}setQuit(e,t){!t&&!this.account.quit?.includes(e)||(this.
account.quit=(t?hr:Qi)(this.account.quit,e),this.storeAccount())}endRefusals(){let e=Object.keys(Mt);for(let t of this.timelines.
values())e.some(i=>t[i])&&Object.assign(this.change(t.id),Mt),t.audience?.tooMany&&(this.change(t.id).audience={...t.audience,
tooMany:void 0})}};var Ae={awaited:150,crowded:2e3,idle:5e3},It=class{reportAt=1/0;unreported=0};var Xi=class s{constructor(e){this.ledger=e}ledger;up=!1;v2=!1;answered=!1;progress=new It;fencedBy="";lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;listed=!1;dialogs=!1;changed=!1;modern=!1;unfollowed=[];pausedUntil=ye;outboxPausedUntil=ye;grants=0;knowsTags=!1;tagsAt=ye;knowsWithheld=!1;acceptsWithheld=!1;connect(e,t){
Object.assign(this,new s(this.ledger)),this.up=!0,this.v2=t,this.reportWithin(Ae.awaited),this.knowsWithheld=!!e.knows_withheld,
this.dialogs=!!e.knows_dialogs,this.#e(!!e.knows_tags)}async takeAnswer(e){let t=this.waiting.get(m(e.id));this.waiting.
delete(m(e.id)),this.answered||=!!t,await t?.(e)}hasWholeInbox(){let e=this.ledger.timelines.get(this.ledger.inbox);return this.
live&&(e.announced<=e.complete||e.refused)}ask(e,t,i){let{grants:r}=this;this.busy.add(e),this.waiting.set(++this.lastId,
async o=>{this.busy.delete(e),await i(o),this.grants!==r&&this.ledger.endRefusals()});let n=this.acceptsWithheld&&(t.sync??
t.read)&&{accept_withheld:!0};return this.ledger.out.frames.push({id:String(this.lastId),...t,...n}),String(this.lastId)}fence(){
let{account:e,out:{frames:[t]}}=this.ledger;if(!this.v2||!t||this.fencedBy===e.history)return;this.fencedBy=e.history;let i=Vi(
e);i&&(t.history=i)}reportWithin(e){this.progress.reportAt=Math.min(this.progress.reportAt,this.ledger.now+e)}wasHeldBack(e){
return this.v2&&(e?.title===vt||e?.title==="HISTORY_CHANGED")}recover(e){this.greeted&&=e?.title!=="HISTORY_CHANGED",this.
pause(e)}pause(e){if(!(e?.title===vt&&e.retry_after_millis===void 0)){if(e?.title==="WITHHELD"&&this.knowsWithheld&&!this.
acceptsWithheld){this.acceptsWithheld=!0;return}this.pausedUntil=Math.max(this.pausedUntil,this.ledger.now+(e?.retry_after_millis||
1e3))}}pauseOutbox(e){if(e?.title!=="RATE_LIMITED"&&e?.title!=="CHECK_UNAVAILABLE")return this.pause(e);let t=this.ledger.
now+(e.retry_after_millis||1e3);this.outboxPausedUntil=Math.max(this.outboxPausedUntil,t)}failedFor(e,t){if(t?.title==="\
DIVERGED")$(e);else if(t?.title==="HISTORY_CHANGED"||E(t))this.recover(t);else return this.ledger.emit({kind:"refused",timeline:e.
id,reason:t?.title??""}),!0;return!1}relist(){this.ledger.setToken(),this.listed=!1}resync(){this.changed=!0}setMissed(e){
e&&this.relist(),!!this.ledger.account.missed!==e&&(this.ledger.account.missed=e,this.ledger.storeAccount())}setForgotten(e,t){
let i=this.ledger.account.forgotten??[];t!==i.includes(e)&&(t?i.length<mr?this.ledger.account.forgotten=[...i,e]:this.relist():
this.ledger.account.forgotten=i.filter(r=>r!==e),this.ledger.storeAccount())}doubtCursors(){this.listed&&=this.dialogs}unfollow(e){
e.subscribed&&this.up&&this.unfollowed.push(e.id),e.subscribed=!1}hasTags(){return this.up&&this.knowsTags&&this.ledger.
now>=this.tagsAt}#e(e){this.knowsTags=e,!!this.ledger.account.mentions!==e&&(this.ledger.account.mentions=e,this.ledger.
storeAccount(),e&&this.relist())}};var Ca=200,es=256,Zi=class{constructor(e,t,i){this.ledger=e;this.link=t;this.stream=i}ledger;link;stream;#e;reset(){this.#e=
void 0}markRead(e,t){Math.min(t,e.complete)<=e.read||((e.unread>0||e.stale)&&this.link.reportWithin(Ae.awaited),e.read=Math.
min(t,e.complete),e.uncounted=!0,ar(e))}owesStored(e){return!L(e)&&!e.unackable&&e.complete>e.delivered&&this.ledger.acknowledges(
e.id)}async clear(e,t){let i=Math.max(e.complete,u(e.newest))+1;i>e.floor&&(e.cleared=i,e.clearedTo=i,ar(e),await this.stream.
raiseFloor(e,i)),t&&(e.hiddenAt=e.floor,e.hiding=!0)}takeHidden({timeline:e="",floor_seq_id:t}){let i=this.ledger.timelines.
get(e);i&&m(t)>(i.hiddenAt??0)&&(this.ledger.change(e).hiddenAt=m(t))}async takeReceipt(e){let t=e.receipt;if(t.reader===
this.ledger.hiddenReader())return this.takeHidden(t);if(t.reader===this.ledger.config.user){let i=this.ledger.change(t.timeline),
r=m(t.read_seq_id);i&&(r<i.readAcked||i.movedBack&&r>i.read)&&(i.stale=!0,i.overtaken=!0),i?await this.takeMarks(i,r,m(t.
floor_seq_id)):this.link.doubtCursors()}this.ledger.emit({kind:"news",frame:e})}async takeMarks(e,t,i){e.rewound||(e.readAcked=
Math.max(e.readAcked,t),t>e.read&&(e.read=t,e.uncounted=!0,e.overtaken=!0)),await this.stream.raiseFloor(e,i)}ack(e,t){let{
user:i}=this.ledger.config,r={"ack stored":this.ledger.reader,"ack read":i,hide:this.ledger.hiddenReader()}[e],n=e==="ac\
k read"&&!!t[0].rewound,a=t.filter(c=>e!=="ack read"||!!c.rewound===n).slice(0,es).map(c=>({t:c,turn:c.turn,item:La(c,e),
rewind:n})),d=a.map(({item:c})=>c),l={reader:r,partial_success:!0,items:d,...n&&{rewind:n}};this.link.ask(e==="hide"?"ac\
k read":e,{ack:l},c=>{if(!c.ack&&(e!=="hide"||E(c.problem)))return this.link.pause(c.problem);for(let h of a)this.answered(
e,h,c.ack?.failed)})}answered(e,{t,turn:i,item:r,rewind:n=!1},o){let a=o?.find(({timeline:d})=>d===t.id);e!=="ack stored"&&
this.link.dialogs&&!a&&this.#t(t.id),t.turn===i&&(this.ledger.change(t.id),a?(t.unackable||=a.error?.reason!=="TIMELINE_\
NOT_FOUND",a.error?.reason!=="PERMISSION_DENIED"&&$(t)):t.unackable||Ea(t,e,r,n))}#t(e){let t=this.ledger.change(e);!t||
!this.ledger.mayHaveDialog(e)||(t.uncounted=!0,(!t.dialog?.exists||t.dialog.markedUnread&&t.unsent?.markedUnread===void 0)&&
this.link.resync())}isAckDue(){return this.#e??=this.ledger.now+Ca,this.ledger.isDue(this.#e)?(this.#e=void 0,!0):!1}};function Rn(s,e){
e>s.read||(s.read=e-1,s.readAcked=Math.min(s.readAcked,s.read),s.rewound=!0,s.uncounted=!0)}function La(s,e){if(e==="ack\
 stored")return{timeline:s.id,delivered_seq_id:String(s.complete)};if(e==="hide")return{timeline:s.id,floor_seq_id:String(
s.hiddenAt)};let t={timeline:s.id};return(s.rewound||s.read>s.readAcked)&&(t.read_seq_id=String(s.read)),!s.rewound&&s.cleared&&
(t.floor_seq_id=String(s.cleared)),t}function Ea(s,e,t,i){let r=m(t.read_seq_id),n=m(t.floor_seq_id);e==="ack stored"?s.
delivered=Math.max(s.delivered,Math.min(m(t.delivered_seq_id),s.complete)):e==="hide"?n>=(s.hiddenAt??0)&&(s.hiding=void 0):
(s.readAcked=Math.max(s.readAcked,Math.min(r,s.read)),i&&r<=s.read&&(s.rewound=void 0,s.movedBack=!0,s.readAcked=r),n>=(s.
cleared??0)&&(s.cleared=void 0))}var ja=64,Cn=32,Ia=1e4,ts=class{constructor(e,t,i){this.ledger=e;this.link=t;this.marks=i}ledger;link;marks;#e=0;#t=[];#i=!1;reset(){
this.#e=0,this.#t=[],this.#i=!1}carriesRead(e){return this.link.v2&&e.doubt===w.NoDoubt&&et(e)&&!e.rewound&&!e.cleared}flush(e){
this.link.reportWithin(0),this.#i||=e}awaitsConfirmation(){return this.link.up&&this.#t.length>0&&(this.#i||this.link.busy.
has("confirm"))}report(e=[]){let{now:t,out:{frames:i}}=this.ledger,r=e.flatMap(h=>this.#n(h)??[]),n=t>=(this.#t[0]?.askAt??
1/0),o=this.#i||n||e.some(h=>this.#s(h));this.link.reportWithin(Ae.idle);let a=r.length>0&&this.#r(o||i.length>0),d=a?this.#o(
r.slice(0,es)):{};(a||r.length===0)&&(this.link.progress=new It);let l=a&&r.length>es;l&&this.link.reportWithin(0);let c=this.#a(
o||l);if(c&&i.length===0)return this.#d(d);a&&i.unshift(d),c&&this.#d({})}#r(e){let{unreported:t,reportAt:i}=this.link.progress;
return this.#t.length>=Cn?!1:e||t>=ja||this.ledger.isDue(i)}#s(e){let i=this.link.dialogs&&this.ledger.mayHaveDialog(e.id)&&
(!e.dialog?.exists||!!e.dialog.markedUnread);return this.carriesRead(e)&&(e.stale||!!e.unsent||i)}#n(e){let t=this.#t.flatMap(
n=>n.marks.get(e)??[]).filter(n=>n.turn===e.turn),i=(n,o)=>t.every(a=>m(a.item[n])<o),r={};return this.marks.owesStored(
e)&&i("delivered_seq_id",e.complete)&&(r.delivered_seq_id=String(e.complete)),this.carriesRead(e)&&i("read_seq_id",e.read)&&
(r.read_seq_id=String(e.read)),r.delivered_seq_id||r.read_seq_id?{t:e,turn:e.turn,item:r}:void 0}#o(e){let t=++this.#e,i=this.
ledger.now+Ia;this.#t.push({number:t,askAt:i,marks:new Map(e.map(n=>[n.t,n]))});let r=e.map(({t:n,item:o})=>({timeline:n.
id,stored_seq_id:o.delivered_seq_id,read_seq_id:o.read_seq_id}));return{report:{number:String(t),marks:r}}}#a(e){if(this.
link.busy.has("confirm"))return!1;this.#i=!1;let[t]=this.#t;return!!t&&(e||this.#t.length>=Cn||this.ledger.isDue(t.askAt))}#d(e){
this.link.ask("confirm",e,t=>{t.done||this.link.pause(t.problem)})}takeFailure(e){let t=this.#t.find(i=>i.number===m(e.number));
t&&(t.failed=e,e.problem&&(this.#t=this.#t.filter(i=>i!==t),this.link.reportWithin(0),this.link.recover(e.problem)))}takeConfirmation(e){
for(;this.#t[0]&&this.#t[0].number<=e;){let{marks:t,failed:i}=this.#t.shift();for(let r of t.values())r.item.delivered_seq_id&&
this.marks.answered("ack stored",r,i?.stored),r.item.read_seq_id&&this.marks.answered("ack read",r,i?.read)}}};var is=class{constructor(e,t,i){this.ledger=e;this.index=t;this.link=i}ledger;index;link;markTagRead(e,t,i){let r=this.ledger.
timelines.get(e);if(!r||r.left||!this.ledger.mayHaveDialog(e))return;let n=Math.min(i,r.complete),o=Math.max(r.views.sentMarks.
get(t)??0,se(r,{tag:t}).count?.read??0);n<=Math.max(Ri(r,t),o)||(Qt(r,a=>a.tag!==t),this.ledger.change(e).unsentTags=[...r.
unsentTags??[],{tag:t,read:n}])}sendTagMarks(e){let{turn:t}=e,i=e.unsentTags.slice(0,tr),r=i.map(({tag:o,read:a})=>({tag:o,
read_seq_id:String(a)})),n={user:this.ledger.config.user,partial_success:!0,updates:[{timeline:e.id,read_tags:r}]};this.
link.ask("ack read",{update_dialogs:n},async({update_dialogs:o,problem:a})=>{let d=a?.title??o?.failed?.[0]?.error?.reason;
be(a)?this.link.tagsAt=this.ledger.now+6e4:!o&&E(a)?this.link.pauseOutbox(a):e.turn===t&&await this.#e(this.ledger.change(
e.id),i,d)})}async#e(e,t,i){if(i&&this.ledger.emit({kind:"refused",timeline:e.id,reason:i}),i==="PERMISSION_DENIED"){e.unsettable=
!0;return}for(let{tag:r,read:n}of t){e.views.sentMarks.set(r,n),await this.index.changeSummary(e,qe(r),async a=>{a.replies=
await this.index.shownCount(e,r,a.replies)});let o=se(e,{tag:r});o.count?.count&&this.index.storeSelection(e,{...o,count:await this.
index.shownCount(e,r,o.count)})}Qt(e,r=>!t.includes(r)),Tt(e)}};var ss="REVISION_CONFLICT",ce="DIVERGED",qt="PARTICIPANTS_CHANGED",it=s=>!s.reason&&(s.state==="queued"||s.state==="unkn\
own"),De=s=>s.kind==="append"||s.kind==="edit",Ut=s=>!!s.restored&&De(s)&&it(s);var Ln=(s,e)=>s.expectedRevision!==void 0&&s.timeline===e.timeline&&s.target===e.target,rs=class{constructor(e){this.ledger=
e}ledger;operations=[];#e=!1;async load(){this.operations=await _e(this.ledger.store,"o","p");for(let e of this.operations){
if(!this.ledger.timelines.has(e.timeline))throw Ct("an operation lacks its timeline");e.state==="sending"&&Object.assign(
e,{state:"unknown",maybe:!0})}}takeMuteChange(){let e=this.#e;return this.#e=!1,e}operation(e,t){return this.operations.
find(i=>i.timeline===e&&i.id===t)}nextOrder(){return(this.operations.at(-1)?.order??0)+1}enqueue(e){let{kind:t,id:i,timeline:r,
target:n=0,type:o="",payload:a="",attributes:d,clientTime:l=""}=e,c={kind:t,id:i,timeline:r,target:n,type:o,payload:a,attributes:{
...d},clientTime:l,order:this.nextOrder(),state:"queued",seqId:0,reason:"",attempts:0,sinceMillis:this.ledger.now,maybe:!1};
return e.expectedRevision!==void 0&&(c.expectedRevision=e.expectedRevision),this.operations.push(c),this.setState(c,"que\
ued"),c}storeOperation(e){this.ledger.batch.puts.set(Wi(e.order),JSON.stringify(e))}setState(e,t){e.state=t,t==="sent"&&
this.#i(e),t==="sent"&&De(e)&&(e.expiresMillis=Se(this.ledger.timelines.get(e.timeline),this.ledger.clusterMillis()),e.expiresMillis||
delete e.expiresMillis),this.#r(e),this.storeOperation(e),this.ledger.emit({kind:"outbox",timeline:e.timeline,operation:{
...e}})}requeue(e){return this.setState(e,e.maybe?"unknown":"queued")}end(e,t){e.reason=t,this.setState(e,e.maybe?"unkno\
wn":"rejected")}remove(e){this.operations=this.operations.filter(t=>t!==e),e.state!=="sent"&&this.#r(e),this.ledger.deleteKey(
Wi(e.order)),this.ledger.emit({kind:"removed",timeline:e.timeline,operation:{...e}})}async echo(e,t){let i=this.operation(
e.id,t.message_id);i&&i.state!=="sent"&&(i.maybe||i.state==="sending")&&t.sender===this.ledger.reader&&await qa(i,t)&&(i.
seqId=u(t),i.reason="",delete i.detail,De(i)&&fr(e),this.setState(i,"sent")),this.forgetSent(e)}forgetSent(e){for(let t of this.
operations)t.timeline===e.id&&t.state==="sent"&&t.seqId<=e.complete&&this.remove(t)}resendSent(){for(let e of this.operations)
e.state==="sent"&&(e.seqId=0,e.maybe=!0,this.requeue(e))}disconnect(){for(let e of this.operations)e.state==="sending"&&
(e.maybe=!0,this.requeue(e))}expire(){let{maxAttempts:e=0,maxAgeMillis:t=0}=this.ledger.config;for(let i of this.operations.
filter(it)){let r=i.sinceMillis+t;e>0&&i.attempts>=e||t>0&&this.ledger.now>=r?this.end(i,"GAVE_UP"):t>0&&this.ledger.wakeAt(
r)}}async retry(e,t){let i=this.operation(e,t);!i?.reason||i.reason===ce||(i.reason===ss&&(i.expectedRevision=await this.#t(
i)),delete i.detail,delete i.restored,this.requeue(Object.assign(i,{reason:"",attempts:0,sinceMillis:this.ledger.now})))}async prepareEdit(e){
let t={...e},i=await this.ledger.shown(this.ledger.timelines.get(t.timeline),t.target);i?.silent&&(t.attributes={[kt]:"",
...t.attributes});let r=this.operations.filter(n=>n.kind==="edit"&&n.timeline===t.timeline&&n.target===t.target&&!n.reason);
return t.attributes={[Ue]:(r.at(-1)??i)?.attributes?.[Ue]??"",...t.attributes},W(t).length===0&&delete t.attributes[Ue],
this.ledger.config.overwritingEdits||(t.expectedRevision??=await this.#t(t)),t}async#t(e){let t=await this.ledger.shown(
this.ledger.timelines.get(e.timeline),e.target),i=this.operations.filter(r=>r.state==="sent"&&Ln(r,e));return t&&Math.max(
m(t.revision?.revision),...i.map(r=>r.expectedRevision+1))}#i(e){for(let t of this.operations)!Ln(e,t)||t.order<=e.order||
t.state!=="queued"||t.expectedRevision===e.expectedRevision&&(t.expectedRevision++,this.ledger.batch.puts.set(Wi(t.order),
JSON.stringify(t)))}queuedMute(e){let t=i=>!i.reason&&i.state!=="sent"&&this.ledger.mutedBy(i)===e;return this.operations.
filter(t).map(xt).at(-1)}#r(e){let t=this.ledger.mutedBy(e);!t||e.state==="sending"||(this.#e=!0,e.state==="sent"&&(!this.
ledger.account.token||t.dialog?.exists&&!e.maybe)&&(this.ledger.change(t.id).dialog=ve(t.dialog,xt(e))))}};async function qa(s,e){
if(s.target!==u(e.revises))return!1;let t=ge({sender:e.sender,client_time:s.clientTime},s);return s.kind!=="append"||await tt(
e)===await tt(t)}function fr(s){s.audience?.outdated||(s.audience={...s.audience,outdated:!0})}var Ua=400,ns=s=>!!(s.role||s.left||s.audience?.exists),os=class{constructor(e,t,i){this.ledger=e;this.link=t;this.outbox=
i}ledger;link;outbox;#e=new Map;#t;countWrites(e,t){let i=(this.#e.get(e)??0)+t;i>0?this.#e.set(e,i):this.#e.delete(e)}disconnect(){
this.#e.clear()}wrote(e,t){this.link.v2&&this.#t===e&&(this.#t=void 0);let i=e.audience??{},r=t?.inboxes?m(t.recipients_version):
0;if(r>0&&r!==i.version){this.ledger.change(e.id).audience={exists:!0,version:r,outdated:!0};return}let n=r===0||!i.hash;
n!==!!i.outdated&&(this.ledger.change(e.id).audience={...i,outdated:n})}needsAudience(e){return this.link.modern?ns(e)&&
e.audience?.outdated&&!e.audience.tooMany&&!this.#e.has(e)?!0:this.outbox.operations.some(t=>t.timeline===e.id&&Ut(t)):!1}askAudience(e){
let{turn:t}=e;this.#t=e;let i={timeline:e.id,page_size:Ua};this.link.ask("audience",{list_participants:i},async({list_participants:r,
problem:n})=>{!r&&E(n)?(this.link.greeted=!1,this.link.pause(n)):e.turn===t&&e.doubt!==w.Restored&&await this.#i(this.ledger.
change(e.id),r)})}async#i(e,t){let i=await Fa(t),r=this.outbox.operations.filter(o=>o.timeline===e.id&&Ut(o)),n=e.audience?.
hash?e.audience.hash===i:!r.some(o=>o.maybe);for(let o of r)delete o.restored,n?this.outbox.storeOperation(o):this.outbox.
end(o,qt);e.audience={...e.audience,hash:i,tooMany:!i,outdated:this.#e.has(e)||this.#t!==e},m(t?.conversation?.count)>0&&
!t?.conversation?.fan_out&&(e.audience.version=0)}doubtAudiences(){for(let e of this.outbox.operations){let t=this.ledger.
timelines.get(e.timeline);if(!De(e)||e.reason||!ns(t))continue;let i=this.link.v2&&e.kind==="append";(e.maybe||e.state===
"sending"&&!i)&&fr(t),e.restored=!0,this.outbox.storeOperation(e)}for(let e of this.ledger.timelines.values())e.audience&&=
{exists:!!e.audience.exists,hash:!e.audience.outdated&&e.audience.hash||""}}};async function Fa(s){if(!s||s.next_page_token)
return"";let e=(s.participants??[]).map(t=>`${t.user} ${m(t.first_seq_id)} ${P(t.joined_at)}
`);return jt(e.join("")||String(m(s.recipients_version)))}var as=(s,e)=>N(e?.sender)===s.config.user,ds=class{constructor(e,t,i,r,n){this.ledger=e;this.outbox=t;this.t=i;this.equal=
r;this.first=n}ledger;outbox;t;equal;first;recalls=[];writes=[];#e=new Map;#t=new Map;async takeEntry(e){let{t}=this,i=u(
e.revises);this.#e.set(u(e),e),this.#t.has(i)||this.#t.set(i,m(e.revises.revision)-1),!(!e.revises.redacted||!as(this.ledger,
e)||i<this.first||x(t.intervals,i))&&this.recalls.push({...await ls(this.ledger,t,i),reason:i>this.equal?ce:""})}async takeMessage(e){
let{t,equal:i}=this,r=u(e),n=this.#e.get(u(e.revision)),o=as(this.ledger,e)&&U(e);if(o&&(this.writes=this.writes.filter(
b=>Qe(b)!==o.target||U(b)?.key!==o.key)),r<=i&&u(e.revision)<=i)return;if(e.revision?.redacted){if(!as(this.ledger,e)&&!as(
this.ledger,n))return;r<=i?this.recalls.push(await ls(this.ledger,t,r)):this.#i(e);return}let{type:a,payload:d,attributes:l}=e,
c=Se(t,P(e.server_time)),h={timeline:t.id,type:a,payload:d,attributes:l,maybe:!0,restored:ns(t),expiresMillis:c};if(r>i&&
e.sender===this.ledger.reader)this.writes.push({...h,kind:"append",id:e.message_id,clientTime:e.client_time});else if(r<=
i&&n?.sender===this.ledger.reader){let b=this.ledger.config.overwritingEdits?void 0:this.#t.get(r)??0;this.writes.push({
...h,kind:"edit",id:n.message_id,target:r,expectedRevision:b})}}#i(e){this.writes=this.writes.filter(t=>t.id!==e.message_id),
e.sender!==this.ledger.reader&&(this.t.recalled=hr(this.t.recalled,e.message_id))}async adapt(e){let{equal:t}=this,i=await this.
ledger.get(this.t,e.target);if(!i||e.reason===ce)return;if(e.target>t&&e.kind==="recall")return this.#i(i),this.outbox.remove(
e);if(e.reason)return;let r=this.writes.find(o=>o.target===e.target||o.kind==="append"&&o.id===i.message_id),n=this.#t.get(
e.target);if(e.target>t&&r)Object.assign(r,{type:e.type,payload:e.payload,attributes:e.attributes}),this.outbox.remove(e);else if(e.
target<=t&&n!==void 0){if(this.writes=this.writes.filter(o=>o!==r),e.expectedRevision===void 0)return;e.expectedRevision=
n+Math.max(0,e.expectedRevision-m(i.revision?.revision)),this.outbox.storeOperation(e)}}};async function ls(s,e,t){return{
kind:"recall",id:await jt(`${s.reader} ${s.account.history} ${t}
`),timeline:e.id,target:t,restored:!0}}var cs=class{constructor(e,t){this.ledger=e;this.outbox=t}ledger;outbox;async lostOperations(e,t,i){let r=new ds(this.ledger,
this.outbox,e,t,i),n=(await this.ledger.read(e,g(Math.max(1,i)))).filter(o=>!o.source);for(let o of n)u(o)>t&&u(o.revises)>
0&&await r.takeEntry(o);for(let o of n)o.revises||await r.takeMessage(o);for(let o of this.outbox.operations)o.timeline===
e.id&&o.target>0&&o.state!=="sending"&&o.state!=="sent"&&await r.adapt(o);for(let o of r.writes)Qe(o)>t&&(o.reason=ce);return[
...r.recalls,...r.writes.filter(o=>!this.ledger.hasPassed(o.expiresMillis))]}rewindOutbox(e,t){for(let i of this.outbox.
operations)i.timeline!==e.id||i.state==="sending"||i.reason===ce||(i.state==="sent"?this.outbox.remove(i):i.target>t&&this.
outbox.end(i,ce));this.rewindTags(e,t)}rewindTags(e,t){for(let i of this.outbox.operations)i.timeline!==e.id||i.state===
"sending"||i.reason===ce||Qe(i)>t&&this.outbox.end(i,ce);Qt(e,i=>i.read<=t),e.expired=e.expiredMillis=void 0,_i(e),this.
ledger.dropSummaries(e,g(1))}repeat(e,t,i=""){let r=this.outbox.operations.filter(n=>n.timeline===e.id&&it(n)&&t.length>
0);for(let n of t){if(this.outbox.operation(e.id,n.id))continue;let o=this.outbox.enqueue(n);o.maybe=!!n.maybe,n.expiresMillis&&
(o.expiresMillis=n.expiresMillis),n.restored&&(o.restored=!0),n.reason||i?this.outbox.end(o,n.reason||i):this.outbox.requeue(
o)}for(let n of r){let o=this.outbox.nextOrder();this.outbox.remove(n),n.order=o,this.outbox.operations.push(n),this.outbox.
requeue(n)}}async recallAgain(e,t){e.recalled?.includes(t.message_id)&&(e.recalled=Qi(e.recalled,t.message_id),t.revision?.
redacted||this.repeat(e,[await ls(this.ledger,e,u(t))]))}async leaveAgain(){for(let e of this.ledger.account.quit??[])if(this.
ledger.timelines.get(e)?.listed){if(this.ledger.account.missed)this.ledger.setQuit(e,!1);else if(this.ledger.account.restored){
let t=await jt(`${this.ledger.reader} ${this.ledger.account.history}
`);this.outbox.operation(e,t)||this.outbox.enqueue({kind:"leave",id:t,timeline:e})}}this.ledger.account.restored&&(this.
ledger.account.restored=void 0,this.ledger.storeAccount())}async keepUnverified(e,t){if(!e.lostAfterMillis)return;let i=(await this.
ledger.read(e,g(1,t-1))).find(n=>P(n.server_time)>e.lostAfterMillis);if(!i)return;e.lostAfterMillis=void 0;let r=await this.
lostOperations(e,u(i)-1,1);this.repeat(e,r.filter(n=>n.kind!=="recall"),qt)}};var Na=8,Ba=16,Ha=131072,Wa=8192,us=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r}ledger;link;outbox;audiences;#e=new WeakMap;#t;sendOutbox(){
this.ledger.isDue(this.link.outboxPausedUntil)&&this.#i(e=>e.doubt===w.NoDoubt||e.refused||!!e.left)}sendWithHello(){if(!Vi(
this.ledger.account))return;let e=Wa;this.#i((t,i)=>{let r=Je(i.payload)+H(i.type+Object.entries(i.attributes).flat().join(
"")).length;return i.kind!=="append"||i.restored||t.doubt!==w.NoDoubt||r>e?!1:(e-=r,!0)})}takeEchoed(){let e=this.#t;return this.#t=
void 0,e}#i(e){let t=this.outbox.operations.filter(r=>r.state==="sending"),i=new Set;for(let r of this.outbox.operations){
let n=this.ledger.timelines.get(r.timeline);if(!it(r)||i.has(n))continue;let o=t.filter(a=>a.timeline===n.id).at(-1);if(!this.#r(
r,o)||!e(n,r))i.add(n);else if(this.#s(r))this.outbox.end(r,"UNSUPPORTED");else if(Ut(r)&&(n.left||n.refused||!this.link.
modern))this.outbox.end(r,qt);else if(Ut(r))i.add(n);else{if(!this.#n(t,r))return;t.push(r),this.#o(n,r,o)}}}#r(e,t){return!t||
this.link.v2&&e.kind==="append"&&t.kind==="append"&&t.order<e.order}#s(e){return e.kind==="leave"&&!this.link.modern||!this.
link.knowsTags&&!!U(e)}#n(e,t){let i=e.reduce((r,n)=>r+Je(n.payload),Je(t.payload));return e.length>0&&i>Ha?!1:e.length<
(this.link.v2?Ba:Na)}#o(e,t,i){t.attempts++,this.outbox.setState(t,"sending"),De(t)&&this.audiences.countWrites(e,1);let r=this.#a(
t);i&&(r.after=this.#e.get(i)),this.link.v2&&r.append&&(r.accept_echo=!0);let n=this.link.ask("outbox",r,o=>{o.echo&&r.accept_echo&&
(this.#t=Ga(this.ledger.inbox,r.append,o));let a=this.ledger.timelines.get(e.id)!==e;De(t)&&!a&&(this.audiences.countWrites(
e,-1),this.ledger.pending.add(e),o.problem||this.audiences.wrote(e,o.append)),this.#d(t,o)});this.#e.set(t,n)}#a(e){if(e.
kind==="leave")return{set_participants:{timeline:e.timeline,remove:[this.ledger.config.user]}};let t={timeline:e.timeline,
message_id:e.id,sender:this.ledger.reader},i={type:e.type,payload:e.payload,attributes:e.attributes};if(e.kind==="append"){
let o=e.clientTime&&{client_time:e.clientTime};return{append:{...t,...i,...o,fan_out:{recipients:!0}}}}let r=e.kind==="e\
dit"?{content:i}:{redact:!0},n=e.expectedRevision!==void 0&&{expected_revision:String(e.expectedRevision)};return{revise:{
...t,seq_id:String(e.target),...r,...n}}}#d(e,{append:t,revise:i,set_participants:r,problem:n}){if(e.state!=="sending")return;
let o=u(t??i),a=be(n)&&W(e).length>0;if(r)this.ledger.setQuit(e.timeline,!0),this.outbox.setState(e,"sent"),this.outbox.
remove(e);else if($a(e,n))this.outbox.remove(e);else if(o>0){let d=this.ledger.change(e.timeline);e.seqId=o,d.announced=
Math.max(d.announced,o),this.outbox.setState(e,"sent"),this.outbox.forgetSent(d)}else this.link.wasHeldBack(n)?(e.attempts--,
this.link.recover(n),this.outbox.requeue(e)):E(n)&&!a?(e.maybe||=n?.retry_after_millis===void 0||n.title==="OUTCOME_UNKN\
OWN",this.link.pauseOutbox(n),this.outbox.requeue(e)):(e.maybe&&=n?.title!=="MESSAGE_ID_CONFLICT"&&n?.title!==ss,n?.detail&&
(e.detail=n.detail),this.outbox.end(e,n?.title??""))}};function $a(s,e){return!!s.restored&&s.kind==="recall"&&(e?.title===
"REDACTED"||e?.title==="MESSAGE_NOT_FOUND")}function Ga(s,{fan_out:e,...t},{append:i,echo:r={}}){let{seq_id:n,server_time:o,
digest:a}=i??{},d={...t,seq_id:n,server_time:o,digest:a,silent:!!r.silent};return m(r.inbox_seq_id)===0?d:{...d,timeline:s,
seq_id:r.inbox_seq_id,digest:r.inbox_digest,server_time:r.inbox_server_time??o,source:{timeline:d.timeline,seq_id:n,digest:a,
gone:!1}}}var Va=900,ms=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.restore=i;this.holes=r;this.resets=n;this.stream=
o}ledger;link;restore;holes;resets;stream;#e=new WeakMap;async#t(e){let t=new Map([[e.complete+1,await Et(e.id)]]);e.complete>
0&&e.digest&&t.set(e.complete,e.digest);let i=e.intervals.at(-1)?.last;i&&t.set(i,(await this.ledger.get(e,i)).digest);let r=e.
intervals[0]?.first??1/0;for(let d=0,l=e.complete+1;l>r;d=Math.max(1,2*d)){l=Math.max(e.complete-d,r);let c=await this.ledger.
get(e,l);c&&t.set(l,c.digest)}let n=this.#e.get(e),o=n?await this.ledger.read(e,n):[],a=Math.floor(o.length/Va)+1;for(let[
d,l]of o.entries())(d%a===0||d===o.length-1)&&t.set(u(l),l.digest);return[...t].sort(([d],[l])=>d-l).map(([d,l])=>({seq_id:String(
d),digest:l}))}#i(e,t){let i=m(t.equal_to_seq_id),r=Math.max(1,m(t.timeline?.first_seq_id)),n={first:Math.max(i,r),last:m(
t.differs_at_seq_id)},o=this.#e.get(e),a=n.first!==o?.first||n.last!==o.last,d=wt(e.intervals,{first:Math.max(i+1,r),last:n.
last-1}),l=pr(e,t)&&a&&d.length>0;return this.#e.set(e,l?n:void 0),l}async verify(e){let t=await this.#t(e),{announced:i,
complete:r,turn:n}=e;this.link.ask("verify",{verify:{timeline:e.id,points:t}},async({verify:o,problem:a})=>{if(e.turn!==
n||this.ledger.change(e.id).complete!==r||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e))return;let d=a?.
title==="TIMELINE_NOT_FOUND";!o&&!d&&a?.title!=="MESSAGE_NOT_FOUND"?e.refused=this.link.failedFor(e,a):(!o||!this.#i(e,o))&&
await this.#r(e,o,d,i)})}async#r(e,t,i,r){if(e.id===this.ledger.inbox&&e.doubt===w.Restored){let n=t?pr(e,t):i,o=m(t?.timeline?.
first_seq_id),a=m(t?.equal_to_seq_id),d=Math.max(a,o>=e.floor?o-1:0);await this.#o(e,a,n?d:e.complete,n)}i?await this.#n(
e,r):t?await this.#s(e,t,r):await this.stream.raiseFloor(e,e.complete+2),e.doubt===w.Restored&&this.restore.rewindTags(e,
m(t?.equal_to_seq_id)),e.doubt=w.NoDoubt,e.lostAfterMillis=void 0,await this.stream.drain(e)}async#s(e,t,i){if(e.fromNow)
return;let r=m(t.timeline?.first_seq_id),n=m(t.timeline?.last_seq_id),o=m(t.equal_to_seq_id);if(o===0&&await this.restore.
keepUnverified(e,r),e.lostAfterMillis=void 0,pr(e,t)){let a=x(e.intervals,e.complete),d=a?a.first-1:e.complete;e.selections&&
o>0&&(d=o);let l=Math.min(Math.max(o,d),n);this.ledger.stats.differences++,this.ledger.emit({kind:"diverged",timeline:e.
id,from:e.complete,to:l});let c=await this.restore.lostOperations(e,o,r);await this.resets.rewind(e,o,l),this.restore.rewindOutbox(
e,o),this.restore.repeat(e,c)}else e.doubt===w.Restored&&this.restore.repeat(e,await this.restore.lostOperations(e,e.complete,
r));e.complete>0&&!x(e.intervals,e.complete)&&(e.digest=""),e.doubt===w.Restored&&(this.holes.unpark(e),await this.resets.
refetchRevised(e,e.complete),_t(e),Ka(e,o,r),e.read=Math.min(e.read,e.complete),e.readAcked=e.delivered=0,this.resets.beginAnew(
e)),e.announced===i&&(this.holes.unpark(e),e.announced=e.complete),e.announced=Math.max(e.announced,n),await this.stream.
raiseFloor(e,r)}async#n(e,t){e.complete===0&&e.role&&this.ledger.emit({kind:"deleted",timeline:e.id,from:0}),await this.
resets.vanished(e,t),e.role&&await this.stream.depart(e)}async#o(e,t,i,r){let n=P((await this.ledger.get(e,i))?.server_time)||
+r;for(let o of this.ledger.timelines.values()){let a=o.left&&o.leftAt||1/0;o.doubt!==w.Restored||this.ledger.isFeed(o.id)||
a<=t||(this.ledger.change(o.id).leftAt=void 0,n&&a>i&&(o.lostAfterMillis=Math.min(n,o.lostAfterMillis??n)))}this.link.relist()}};
function pr(s,e){let t=m(e.differs_at_seq_id);return t>0&&t<=s.complete||m(e.timeline?.last_seq_id)<s.complete}function Ka(s,e,t){
s.floor=Math.min(s.floor,Math.max(1,t)),s.clearedTo&&s.clearedTo<=e+1?(s.cleared=s.clearedTo,s.floor=Math.max(s.floor,s.
clearedTo),s.hiddenAt===s.clearedTo&&(s.hiding=!0)):s.clearedTo=void 0,s.hiddenAsked=!1,s.hiding||(s.hiddenAt=void 0)}function O(s,e,t){if(!s)throw new T("INVALID_ARGUMENT",`${e} ${t}`)}function He(s,e,t){O(typeof e=="string"&&!/\p{Cs}/u.
test(e),s,"must be valid Unicode"),O(H(e).length<=t,s,`must have at most ${t} bytes`)}function oi(s,e,t){O(/^\P{Cc}+$/u.
test(e),s,"must not be empty, or contain control characters"),He(s,e,t)}var hs=s=>oi("timeline",s,320),En=s=>/^[^\p{Cc}\p{Cs}]+$/u.
test(s)&&H(s).length<=320;function G(s,e){O(Number.isSafeInteger(e)&&e>=0,s,"must be a whole number, and not negative")}
function jn({user:s,device:e,maxBehind:t=0}){oi("user",s,255),O(!/#|^_|^role:/.test(s),"user",'must not contain "#", or \
begin with "_" or "role:"'),oi("device",e,64),oi("user#device",`${s}#${e}`,255),G("maxBehind",t)}function In(s){let{kind:e,
id:t,timeline:i,target:r=0,type:n,payload:o,attributes:a,clientTime:d,expectedRevision:l}=s;hs(i),oi("message_id",t,255),
He("type",n??"",255),O(Je(o??"")<=262144,"payload","must have at most 256 KiB");let c=Object.entries(a??{}).flat();for(let V of[
...c,c.join("")])He("attributes",V,4096);O(a?.[""]===void 0,"attributes","must not have an empty key"),st("tags",sr(a));
let h=e==="append"&&a?.[kt]!==void 0;O(h||!U(s),"tags","has a reaction, which must be a silent append"),O(!d||/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.
test(d)&&!isNaN(Date.parse(d)),"client_time","must be in RFC 3339"),G("target",r);let I=e==="edit"||e==="recall",_=I?r>0:
(e==="append"||e==="leave")&&r===0;O(_,"kind","must be append or leave without a target, or edit or recall with one"),l!==
void 0&&(O(I,"expectedRevision","goes with an edit or a recall only"),G("expectedRevision",l))}function st(s,e){let t=ir(
e);O(!t,s,t??"")}function qn(s,e,t){hs(s),He("type",e,255),O(Je(t)<=16384,"payload","must have at most 16 KiB")}var za=9223372036854,Ja=1024,Qa=100,fs=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.dialogs=r}ledger;link;outbox;dialogs;#e=0;#t=!1;outdate(){
this.#e=0}wake(){this.#e<1/0&&this.ledger.wakeAt(Math.max(this.#e,this.ledger.now))}unsentAfter(e,t){let i=this.ledger.timelines.
get(e),r=t.mutedUntilMillis??0;O(!!i&&!i.left&&this.ledger.mayHaveDialog(e),"timeline","must be a conversation that the \
user has"),O(r===0||!!t.muted,"mutedUntilMillis","goes only with muted set to true");let n=Number.isInteger(r)&&r>=0&&r<=
za;O(n,"mutedUntilMillis","must be a whole number, and between 1970 and 2262");let o=Kt(i.unsent,t);if(!ie(t.attributes))
return o;O(t.attributes[""]===void 0,"attributes","must not have an empty key");let a=Object.entries(ve(i.dialog,o).attributes??
{}).flat();for(let d of[a,Un(e,o).remove_attributes])for(let l of[...d,d.join("")])He("attributes",l,Ja);return o}replaceMute(e){
let t=this.ledger.mutedBy(e);t&&(this.ledger.change(t.id).unsent=ie({...t.unsent,muted:void 0,mutedUntilMillis:void 0}))}#i(e){
if(e.left)return{};let t=ie(ve(ve(e.dialog,this.outbox.queuedMute(e)),e.unsent),(i,r)=>!r)??{};return!t.mutedUntilMillis||
t.timed&&this.#t||(t.mutedUntilMillis>this.ledger.now?this.#e=Math.min(this.#e,t.mutedUntilMillis):t.muted=t.mutedUntilMillis=
void 0),t}reviewMutes(){let e=this.link.up&&this.dialogs.synced;if(!(this.ledger.now<this.#e&&e===this.#t)){this.#t=e,this.#e=
1/0;for(let t of this.ledger.timelines.values()){let i=this.#i(t);(i.muted!==t.muted||i.mutedUntilMillis!==t.mutedUntilMillis)&&
this.ledger.change(t.id)}}}settleDialog(e){let{muted:t,mutedUntilMillis:i,pinned:r,markedUnread:n,attributes:o,hiddenBefore:a=0}=this.#i(
e);Object.assign(e,{muted:t,mutedUntilMillis:i,pinned:r,markedUnread:n});let d=ie(o);JSON.stringify(d)!==JSON.stringify(
e.dialogAttributes)&&(e.dialogAttributes=d),e.listed||=this.ledger.isSynced(e)&&!e.left,e.hidden=Math.max(e.hiddenAt??0,
a)>=B(e)&&!e.newest&&e.unread===0||void 0}mayUpdate(e){return this.link.dialogs&&!e.unsettable&&!et(e)&&!this.outbox.queuedMute(
e)}updateDialogs(e){let t=e.slice(0,Qa).map(n=>[n,n.unsent]),i=Ot(e),r={user:this.ledger.config.user,partial_success:!0,
updates:t.map(([n,o])=>Un(n.id,o))};this.link.ask("ack read",{update_dialogs:r},({update_dialogs:n,problem:o})=>{if(be(o))
return this.dialogs.fallBack();if(!n&&E(o))return this.link.pauseOutbox(o);for(let[a,d]of t){let l=o?.title??n?.failed?.
find(c=>c.timeline===a.id)?.error?.reason;this.ledger.change(a.id)===a&&(!l||i(a.id))&&this.#r(a,d,l)}})}#r(e,t,i){if(i?
this.ledger.emit({kind:"refused",timeline:e.id,reason:i}):e.dialog=ve(e.dialog,t),!i&&t.mutedUntilMillis&&this.link.resync(),
i==="PERMISSION_DENIED"){e.unsettable=!0;return}e.unsent=mn(e.unsent,i&&t.attributes?{attributes:t.attributes}:t)}};function Un(s,e){
return{timeline:s,muted:e.muted,pinned:e.pinned,marked_unread:e.markedUnread,muted_until:e.mutedUntilMillis?new Date(e.mutedUntilMillis).
toISOString():void 0,set_attributes:ve({},e).attributes,remove_attributes:Object.keys(e.attributes??{}).filter(t=>!e.attributes[t]).
sort(te)}}var Ya=1024,Xa={quiet:100,age:1e3},Za={quiet:500,age:5e3},ed=64,ps=class{constructor(e){this.ledger=e}ledger;#e=new WeakMap;#t=0;#i=new WeakMap;#r(e){
return this.#e.has(e)||this.#e.set(e,{parked:new Map,since:ye,lastPush:ye}),this.#e.get(e)}park(e,t){let i=this.#r(e),r=i.
parked.get(u(t.message));i.lastPush=this.ledger.now,!(r?!r.derived:this.#t>=Ya)&&(i.parked.set(u(t.message),t),r||this.#t++)}takeNext(e){
let t=this.#e.get(e)?.parked,i=t?.get(e.complete+1);return t?.delete(e.complete+1)&&this.#t--,i}settle(e){if(e.announced<=
e.complete&&!this.#e.has(e))return;let t=this.#r(e);e.announced<=e.complete?t.since=ye:t.since===ye&&(t.since=t.lastPush=
this.ledger.now)}noteRevised(e,t){this.#i.set(e,(this.#i.get(e)??new Set).add(t))}wasRevised(e,t){return!!this.#i.get(e)?.
has(t)}forgetRevised(e){this.#i.delete(e)}unpark(e,t=1/0){let i=this.#e.get(e)?.parked;for(let r of i?.keys()??[])r<=t&&
i.delete(r)&&this.#t--}missing(e){let t=Li(e),i=e.complete+1;for(let[r,{derived:n}]of[...this.#r(e).parked].sort(([o],[a])=>o-
a))n||(t=A(t,g(i,r-1)),i=r+1);return A(t,g(i,e.announced)).slice(0,ed)}pullAt(e){let{quiet:t,age:i}=e.priority===S.OnScreen?
Xa:Za,{lastPush:r,since:n}=this.#r(e);return e.wanted.length>0?ye:Math.min(r+t,n+i)}};var gs=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r;this.restore=n;this.holes=
o}ledger;link;outbox;audiences;restore;holes;beginTurn(e){this.link.unfollow(e),e.turn++,Object.assign(e,Yt),e.overtaken=
!0}readmit(e){this.beginTurn(e),e.left&&e.doubt===w.Restored&&(e.returned=!0,e.audience={...e.audience,exists:!0}),e.dropped&&
(e.floor=1),e.dropped=void 0,e.left=void 0,e.views=zt(),e.stale=!0,e.unseen=!0}settleLeft(e){this.holes.unpark(e),e.announced=
e.complete,e.wanted=[],Object.assign(e,Xt),e.stale=!1;for(let t of this.outbox.operations)t.timeline===e.id&&t.state==="\
sent"&&this.outbox.remove(t)}forget(e){for(let t of this.outbox.operations)t.timeline===e.id&&(t.state==="sending"&&(t.state=
"unknown"),this.outbox.remove(t));this.ledger.drop(e,g(1)),this.holes.unpark(e),this.link.unfollow(e),e.turn++,this.link.
setForgotten(e.id,!!e.dialog?.exists),this.ledger.deleteKey(Hi(e.id)),this.ledger.deleteKey(si(e.id)),this.ledger.timelines.
delete(e.id),this.ledger.pending.delete(e)}takeHistory({cluster_id:e="",epoch:t=0}={}){let i=`${e}/${t}`;if(i!==this.ledger.
account.history){if(this.ledger.account.history){this.ledger.emit({kind:"history_changed"});for(let r of this.ledger.timelines.
keys()){let n=this.ledger.change(r);n.doubt=w.Restored,n.dialog&&={...n.dialog,hiddenBefore:0},this.holes.unpark(n)}this.
audiences.doubtAudiences(),this.outbox.resendSent(),this.ledger.account.restored=!!this.ledger.account.quit?.length||void 0,
(this.ledger.account.restored||this.link.dialogs)&&this.link.relist()}this.ledger.account.history=i,this.ledger.storeAccount()}}beginAnew(e){
e.counted=e.complete,e.uncounted=!0,e.stale=e.id!==this.ledger.inbox,e.subscribed=e.unackable=!1}async vanished(e,t){e.complete>
0&&this.ledger.emit({kind:"deleted",timeline:e.id,from:e.complete}),e.left&&await this.restore.keepUnverified(e,e.complete+
1);let i=e.announced;for(let n of["rewound","hiding","hiddenAt","joinedMillis","attributes"])e[n]=void 0;e.clearedTo=void 0;
let r=e.doubt===w.Restored&&!e.left?await this.restore.lostOperations(e,0,1):[];await this.rewind(e,0,0),this.restore.rewindOutbox(
e,0),this.restore.repeat(e,r.filter(n=>n.kind==="append"),"TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=!1,i!==t&&(e.
announced=i)}async refetchRevised(e,t){if(e.id!==this.ledger.inbox)for(let i of await this.ledger.read(e,g(1))){if(i.source||
u(i.revision)<=t)continue;let r=g(u(i),u(i));this.ledger.drop(e,r),e.wanted=A(e.wanted,r)}}async rewind(e,t,i){this.ledger.
drop(e,g(t+1)),await this.refetchRevised(e,t),_t(e),(e.cleared??0)>i+1&&(e.cleared=void 0),(e.hiddenAt??0)>i+1&&(e.hiddenAt=
void 0,e.hiding=void 0),this.holes.unpark(e),e.complete=e.announced=i,e.digest=i===0?await Et(e.id):(await this.ledger.get(
e,i))?.digest??"";for(let r of["read","readAcked","delivered","consumed"])e[r]=Math.min(e[r],i);e.floor=Math.min(e.floor,
i+1),e.wanted=R(e.wanted,g(i+1)),this.beginAnew(e)}};var td=(s,e)=>s&&e?pt(s)===pt(e):!s&&!e,bs=class{constructor(e,t,i){this.ledger=e;this.link=t;this.holes=i}ledger;link;holes;async revise(e,t){
let i=t.revises,r=await this.ledger.shown(e,u(i)),n=x(e.intervals,u(i));!n&&this.link.busy.has("pull")&&this.holes.noteRevised(
e,u(i));let o=i.redacted||!(i.superseded||i.gone||i.compacted);if(!r||!o||m(r.revision?.revision)>m(i.revision))return;let a=m(
r.revision?.revision)===m(i.revision);if(a&&td(r.revision?.time,t.server_time))return;let d=ge(r,t);if(d.revision={revision:i.
revision,time:t.server_time,seq_id:t.seq_id,redacted:!!i.redacted,original_content_hash:await tt(r)},!n)return void(e.newest=
d);this.ledger.put(e,d),a||this.ledger.emit({kind:"revised",timeline:e.id,old:r,new:d})}async redactCopies(e,t){let{source:i,
revises:r}=t,n=!1;for(let o=u(t)-1;!n&&o>=(e.intervals[0]?.first??1/0);o-=Yi)for(let a of await this.ledger.read(e,g(Math.
max(1,o-Yi+1),o)))if(a.source?.timeline===i?.timeline){if(n||=u(a.source)<=u(r),u(a.revises)===u(r))this.ledger.put(e,ge(
a,{}));else if(u(a.source)===u(r)&&!a.revision?.redacted){let d=ge(a,{});d.revision={revision:r?.revision,time:t.server_time,
seq_id:i?.seq_id,redacted:!0,original_content_hash:await tt(a)},this.ledger.put(e,d),this.ledger.emit({kind:"revised",timeline:e.
id,old:a,new:d})}}}};var vs=class{constructor(e,t,i,r,n,o,a,d){this.ledger=e;this.index=t;this.link=i;this.outbox=r;this.restore=n;this.holes=
o;this.revisions=a;this.resets=d}ledger;index;link;outbox;restore;holes;revisions;resets;#e=!1;head(e,t){e.announced=Math.
max(e.announced,t),e.id===this.ledger.inbox&&this.link.doubtCursors()}async caughtUp(e,t){e.resubscribed=!1,e.fromNow&&(e.
fromNow=!1,e.complete=e.delivered=e.consumed=t,t>0&&(e.digest=""),await this.drain(e)),e.announced=Math.max(e.announced,
t),e.id===this.ledger.inbox&&(this.link.live=!0)}async takePushed({messages:e=[],crowded:t=!1}){this.#e=t;for(let i of e){
let r=this.ledger.known(i.timeline);r&&await this.take(r,{message:i})}this.#e=!1}#t(e){this.link.progress.unreported++,!(!Pe(
e)||N(e.sender)===this.ledger.config.user)&&this.link.reportWithin(this.#e?Ae.crowded:Ae.awaited)}async take(e,t){let i=u(
t.message);if(!(i<=e.complete)){if(e.announced=Math.max(e.announced,i),i===e.complete+1&&!L(e))return await this.#i(e,t),
this.drain(e);this.holes.park(e,t)}}async drain(e){for(let t;!L(e)&&(t=this.holes.takeNext(e));)await this.#i(e,t);this.
holes.unpark(e,e.complete)}async#i(e,{message:t,derived:i}){if(!(e.digest&&await ni(e.digest,t))){if(i)return;if(e.digest)
return this.ledger.damaged(e,u(t))}if(!i&&this.ledger.acknowledges(e.id)&&this.#t(t),e.complete=u(t),e.digest=t.digest??
"",this.ledger.put(e,t),this.ledger.isWithheld(t))return this.outbox.echo(e,t);if(fn(this.ledger,e,t),await this.index.noteTags(
e,t),await this.outbox.echo(e,t),this.ledger.refersToConversation(t))return this.#r(t);if(bt(t))return this.revisions.revise(
e,t);if(this.ledger.isParticipation(t))return this.#s(t);t.revises?.redacted&&await this.revisions.redactCopies(e,t),await this.
restore.recallAgain(e,t),this.takeMutes([t]);let r=this.ledger.timelines.get(t.source?.timeline??"");r?.listed&&!r.subscribed&&
this.link.resync(),t.silent||(e.activityMillis=Math.max(e.activityMillis,P(t.server_time))),this.ledger.emit({kind:"arri\
ved",timeline:e.id,new:t})}async#r({source:e={},...t}){let i=this.ledger.change(e.timeline),r=!!t.revises?.redacted,n=Math.
max(1,u(e))-1;if(e.gone){if(!i||u(e)<i.floor)return;we(i,u(e)),i.left||$(i);return}if(!i&&r)return;i??=await this.ledger.
create(e.timeline,n),i.left&&!r&&this.resets.readmit(i),i.refused=!1,await this.placeJoined(i,n);let o={...t,timeline:i.
id,seq_id:e.seq_id,digest:e.digest};if(await this.take(i,{message:o,derived:!0}),!r)return;let a=i.doubt===w.Restored;if(a&&
!i.left)return we(i,i.complete+1);i.complete>=u(o)&&!a||(await this.ledger.shown(i,u(t.revises)))?.revision?.redacted||await this.
revisions.revise(i,o)}async raiseFloor(e,t){if(t<=e.floor)return;await this.restore.keepUnverified(e,t),this.ledger.emit(
{kind:"trimmed",timeline:e.id,from:e.floor,to:t});let i=g(1,t-1);this.ledger.drop(e,i),Jt(e,r=>R(r.gaps,i)),e.floor=t,e.
wanted=R(e.wanted,i),e.uncounted=e.overtaken=!0,e.complete<i.last&&(e.id===this.ledger.inbox&&!e.fromNow&&this.link.setMissed(
!0),e.complete=i.last,e.announced=Math.max(e.announced,i.last),e.digest="",this.outbox.forgetSent(e),await this.drain(e))}async fill(e,t,i){
let r=[];for(let[n,o]of t.entries()){let a=u(o);if(n>0&&(i=u(t[n-1])===a-1?t[n-1].digest:""),!(L(e)||!x(e.wanted,a)||x(e.
intervals,a)||this.holes.wasRevised(e,a))){if(!await this.ledger.fitsBetween(e,o,i)){this.ledger.damaged(e,a);break}this.
ledger.put(e,o),a===e.complete&&(e.digest=o.digest??""),r=A(r,g(a,a))}}for(let n of r)this.ledger.emit({kind:"loaded",timeline:e.
id,from:n.first,to:n.last})}async#s(e){let{timeline:t="",event:i}=e.attributes??{};if(!En(t)||this.ledger.isFeed(t))return;
this.link.resync();let r=this.ledger.change(t);if(i==="joined"||i==="changed")i==="joined"&&this.ledger.setQuit(t,!1),await this.#n(
i,e,r);else if(i==="removed"){if(r?.left||this.ledger.emit({kind:"left",timeline:t}),!r)return;await this.depart(r),r.leftAt=
u(e),vn(r,e.attributes)}else if(i==="deleted"){if((!r||r.complete===0&&!r.left)&&this.ledger.emit({kind:"deleted",timeline:t,
from:0}),!r)return;await this.resets.vanished(r,r.announced),await this.depart(r)}}async#n(e,t,i){let{timeline:r="",role:n,
first_seq_id:o=""}=t.attributes??{},a=Math.max(1,/^\d{1,15}$/.test(o)?m(o):0);i||(i=await this.ledger.create(r,a-1),i.floor=
a,i.joinedMillis=P(t.server_time)),this.resets.readmit(i),i.role=n,i.listed=!0,i.returned=!1,this.ledger.emit({kind:e,timeline:r,
role:i.role,to:a}),await this.raiseFloor(i,a)}async placeJoined(e,t){e.joinedMillis&&(e.joinedMillis=void 0,await this.#o(
e,t))}async depart(e){e.doubt===w.Suspected&&(e.doubt=w.NoDoubt),e.joinedMillis=void 0,await this.drain(e),this.resets.beginTurn(
e),e.left=!0,e.leftAt=void 0,e.listed=!1,e.role=void 0,e.rewound=void 0,e.cleared=void 0,e.hiding=void 0,e.clearedTo=void 0,
e.unsent=void 0,e.audience=void 0,(this.ledger.account.missed||e.doubt===w.Restored)&&we(e,e.complete+1)}async takeRole(e,t){
let i=ji(t.preview?.role);if(i===e.role)return;if(!i)return void await this.concludeRemoval(e);Object.assign(e,Mt);let r=e.
role?"changed":"joined";e.role=i,(this.ledger.account.missed||e.returned)&&this.ledger.emit({kind:r,timeline:e.id,role:i,
to:m(t.first_seq_id)}),e.returned=!1}async concludeRemoval(e){if(!e.unaccounted)return!1;this.ledger.emit({kind:"left",timeline:e.
id});let{rewound:t,cleared:i,hiding:r,unsent:n}=e;return await this.depart(e),Object.assign(e,{rewound:t,cleared:i,hiding:r,
unsent:n}),!0}async skip(e){this.ledger.emit({kind:"skipped",timeline:e.id,from:e.complete+1,to:e.announced}),e.id===this.
ledger.inbox?this.link.setMissed(!0):(this.ledger.drop(e,g(1)),_i(e),e.stale||=e.counted<e.announced,e.previewed<e.announced&&
_t(e)),e.turn++,e.wanted=[],this.link.unfollow(e),await this.#o(e,e.announced)}async#o(e,t){t>e.complete&&(e.complete=t,
e.delivered=t,e.consumed=t,e.announced=Math.max(e.announced,t),e.counted=Math.max(e.counted,t),e.digest="",this.outbox.forgetSent(
e)),await this.drain(e)}async dropUnreached(e){let t=(e.unreached??0)>e.complete;e.left&&t&&Ei(e)&&(e.dropped=!0,await this.
raiseFloor(e,Math.max(e.complete,u(e.newest))+1)),(e.left||!t)&&(e.unreached=void 0)}takeMutes(e){if(!this.link.dialogs)
for(let[t,i]of new Map(e.map(r=>[this.ledger.mutedBy(r),r])))t&&xt(i).muted!==!!t.dialog?.muted&&(this.ledger.change(t.id).
dialog=ve(t.dialog,xt(i)))}};var id=200,gr=100,ys=class{constructor(e,t,i,r){this.ledger=e;this.index=t;this.link=i;this.stream=r}ledger;index;link;stream;pullPages(e){
if(!this.link.hasTags()||this.ledger.isFeed(e.id))for(let t of e.views.pages.splice(0))Ci(e,t)}askViews(e){for(let t of e){
let{pages:[i],countAt:r}=t.views;if(i)return this.#t(t,i);if(this.ledger.now>=r)return this.#r(t);this.ledger.wakeAt(r)}}#e(e,t,i){
let{turn:r,complete:n}=e;this.link.ask("select",t,async o=>{let a=o.problem,d=m((o.read?.timeline??o.count_tags)?.last_seq_id);
e.turn!==r||L(this.ledger.change(e.id))||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e)||(be(a)?this.
link.tagsAt=this.ledger.now+6e4:(a?a.title==="TIMELINE_NOT_FOUND":d<n)?$(e):a?e.refused=this.link.failedFor(e,a):await i(
o))})}#t(e,t){let i={timeline:e.id,reader:this.ledger.config.user,before_seq_id:String(t.last+1),limit:Math.min(t.last+1-
t.first,lr),with_summaries:!0,with_previous_digests:!0,without_reactions:!t.tag,without_replies:t.withoutReplies,tags:t.
tag?[t.tag]:[]};e.views.unrevised=[g(1,t.last)],e.views.asking=de(e.views.unrevised),this.ledger.stats.pulls++,this.#e(e,
{read:i},r=>(e.views.pages=[],this.#i(e,t,r.read??{})))}async#i(e,t,i){let{timeline:r,messages:n=[]}=i;await this.stream.
raiseFloor(e,Math.max(m(r?.first_seq_id),m(i.floor_seq_id)));let o=R(e.views.unrevised,g(1,Math.max(e.floor-1,m(i.next_seq_id)))),
a=[];for(let[l,c]of n.entries()){let h=u(c),b=i.previous_digests?.[l];if(x(o,h)&&!x(e.intervals,h)){if(!b||!await this.ledger.
fitsBetween(e,c,b)){this.ledger.damaged(e,h);break}this.ledger.put(e,c),a=A(a,K(h)),h===e.complete&&(e.digest=c.digest??
"")}o=R(o,K(h))}for(let l of a)this.ledger.emit({kind:"loaded",timeline:e.id,from:l.first,to:l.last});if(L(e))return;m(r?.
last_seq_id)===e.complete&&(e.digest||=r?.digest??"");let d=se(e,t);o.length>0&&this.index.storeSelection(e,{...d,gaps:o.
reduce(A,d.gaps)}),await this.index.takeSummaries(e,n.map(u),i.summaries??[],m(r?.last_seq_id))}#r(e){let{wished:t}=e.views,
i=[...t.tags].slice(0,gr),r=[];for(let o of t.summaries)for(let a=o.first;a<=o.last&&r.length<gr;a++)r.push(a);r.length<
gr&&(e.views.countAt=this.ledger.now+id),e.views.asking=de(t.summaries,i);let n={timeline:e.id,reader:this.ledger.config.
user,tags:i,seq_ids:r.map(String)};this.#e(e,{count_tags:n},async({count_tags:o={}})=>{await this.index.takeSummaries(e,
r,o.summaries??[],m(o.last_seq_id));for(let a of o.counts??[])this.index.storeSelection(e,{...se(e,a),count:ri(a)}),e.views.
wished.tags.delete(a.tag);for(let a of e.views.asking.tags)e.views.fresh.tags.add(a)})}};var sd=256,ws=class{constructor(e,t,i,r){this.ledger=e;this.index=t;this.link=i;this.outbox=r}ledger;index;link;outbox;async viewOf(e,t){
let[i,r]=await this.windowOf(e,t),n=await this.#e(e,t,i);return!r&&!Si(n)?[i]:[i,()=>{let{wished:a}=e.views;r&&this.ledger.
change(e.id).views.pages.push(r),a.summaries=n.summaries.reduce(A,a.summaries);for(let d of n.tags)a.tags.add(d);this.ledger.
pending.add(e)}]}async windowOf(e,t){let i=t.tag&&this.link.hasTags()&&!e.left&&!e.refused&&!this.ledger.isFeed(e.id),r=Math.
max(B(e),qe(t.tag)+1),n=g(r,Math.min(t.last||e.complete,e.complete)),o=await this.index.readBack(e,t,n,Math.max(0,t.count),
i?sd:1/0),{messages:a,next:d,lacks:l,passed:c,uncounted:h}=o,b=l>0&&d>=r&&!e.left,I=Math.max(l,this.link.hasTags()?h:c),
_=b?Math.max(r,d+1-I):d+1,V=this.outbox.operations.filter(q=>q.timeline===e.id&&ki(t,q)),ne={timeline:e.saved,messages:a,
pending:V.map(q=>({...q})),loading:b,older:_>r&&(!e.left||!!x(e.intervals,_-1))},X={...t,first:_,last:d},Q=!!e.withheld.
until&&this.ledger.isFeed(e.id);return b&&!Q&&!rd(e,X)?[ne,X]:[ne]}async#e(e,{tag:t,last:i},r){if(this.ledger.isFeed(e.id)||
e.complete===0)return de();let{fresh:n,wished:o}=e.views,a=await this.#t(e,r,!!t);if(t&&(r.tagged=await this.index.shownCount(
e,t,se(e,{tag:t}).count),!i&&!r.loading&&!r.older&&(r.tagged.count=r.messages.length)),e.left)return de();let d=t&&!n.tags.
has(t)?[t]:[];return r.counting=a.length+d.length>0,de(a.filter(l=>!or(o.summaries,l)),d.filter(l=>!o.tags.has(l)))}async#t(e,t,i){
let r=t.messages.map(u),n=i||r.length===0?r.map(K):[g(r[0],r.at(-1))],o=new Map;for(let l of n)for(let c of await this.index.
readSummaries(e,l))o.set(c.seq,c);for(let l of this.outbox.operations){let c=l.timeline===e.id&&!l.reason&&U(l);if(!c)continue;
let h=o.get(c.target)??zi(c.target);o.set(h.seq,h),(l.state!=="sent"||l.seqId>h.at)&&ur(h,c)}let{fresh:a}=e.views,d=[];t.
summaries={};for(let l of t.messages){let{seq:c,replies:h,reactions:b}=o.get(u(l))??zi(u(l));x(a.summaries,c)&&(h.count===
0||x(a.replies,c))||(d=A(d,K(c)));let _=l.revision?.redacted?[]:b;_.length+h.count!==0&&(t.summaries[c]={reactions:_,replies:await this.
index.shownCount(e,Ne(c),h)})}return d}};function rd(s,e){return s.views.pages.some(t=>Ye(t,e)&&t.first===e.first&&t.last===
e.last)?!0:!x(s.intervals,e.last)&&or(s.wanted.reduce(A,s.intervals),e)}function Fn(s){let e=new Ki(s),t=new Xi(s),i=new rs(s),r=new os(s,t,i),n=new us(s,t,i,r),o=new cs(s,i),a=new Fi(s,i),d=new ps(
s),l=new bs(s,t,d),c=new gs(s,t,i,r,o,d),h=new vs(s,e,t,i,o,d,l,c),b=new Bi(s,t),I=new Ni(s,t,d,c,h),_=new ms(s,t,o,d,c,
h),V=new Zi(s,t,h),ne=new ts(s,t,V),X=new is(s,e,t),Q=new Ii(s,t,i,o,c,h,V),q=new Ui(s,t,c,h,V,Q),Te=new qi(s,t,c,Q,q),Re=new fs(
s,t,i,Te),dt=new ys(s,e,t,h),Ce=new ws(s,e,t,i);return{ledger:s,link:t,outbox:i,audiences:r,sender:n,expiry:a,holes:d,resets:c,
stream:h,subscriptions:b,pulls:I,repair:_,marks:V,reports:ne,tagMarks:X,cursors:Q,fallback:q,dialogs:Te,settings:Re,pages:dt,
views:Ce}}var ai="tidemark.salt",nd=/^[A-Za-z0-9_-]{22}$/;function ue(s){if(!nd.test(s.attributes?.[ai]??""))return s;let e={...s.
attributes};return delete e[ai],{...s,attributes:e}}function Nn(s){return s.kind==="arrived"?{...s,new:ue(s.new)}:s.kind===
"revised"?{...s,old:ue(s.old),new:ue(s.new)}:"operation"in s?{...s,operation:ue(s.operation)}:s}var Bn=16,od=4096,Hn=s=>pe(s).replace(/\+/g,"-").replace(/\//g,"_").replace(/=/g,"");async function Wn(s,e){if(e.kind===
"recall"||e.attributes?.[ai]!==void 0)return e;s.account.saltKey||(s.account.saltKey=Hn(wi(Bn)),s.storeAccount());let t=await ft(
H(`${s.account.saltKey}
${e.timeline}
${e.id}`)),i={...e.attributes,[ai]:Hn(t.subarray(0,Bn))};return H(Object.entries(i).flat().join("")).length>od?e:{...e,attributes:i}}var ad=32;function $n(s){let e=new Map;for(let t of[...s.ledger.pending].sort((i,r)=>r.priority-i.priority||te(i.id,r.id))){
let i=!1,r=(d,l)=>{!l||t.refused||t.left||(i=!0,e.has(d)||e.set(d,[]),e.get(d).push(t))};s.pages.pullPages(t);let n=t.doubt===
w.NoDoubt;r("verify",!n);let o=gn(s.ledger,t);r(s.subscriptions.opens(t)?"open":"subscribe",n&&!o&&s.subscriptions.lacks(
t)),r("unsubscribe",t.priority===S.Background&&t.subscribed);let a=n&&(o||t.stale&&!et(t)||!!t.joinedMillis);i||=a,r("co\
unt",a&&(!t.joinedMillis||s.link.hasWholeInbox())),r("pull",!L(t)&&(t.announced>t.complete||Li(t).length>0)),r(s.link.v2?
"report":"ack stored",s.marks.owesStored(t)||s.reports.carriesRead(t)),r("ack read",n&&et(t)&&!s.reports.carriesRead(t)),
r("hide",n&&!t.unackable&&!!t.hiding&&!t.cleared),i||=!!t.unsent,r("update",n&&!!t.unsent&&s.settings.mayUpdate(t)),r("a\
sk hidden",!s.link.dialogs&&!L(t)&&!t.stale&&Tn(t,s.cursors.hasPreviews())),r("audience",n&&s.audiences.needsAudience(t)),
r("select",s.link.knowsTags&&!L(t)&&(t.views.pages.length>0||Si(t.views.wished))),r("mark tags",s.link.knowsTags&&n&&!!t.
unsentTags&&!t.unsettable),i||s.ledger.pending.delete(t)}return e}async function Gn(s){if(s.ledger.now<s.link.pausedUntil)
return s.ledger.wakeAt(s.link.pausedUntil);if(!s.link.greeted||s.dialogs.mayBeFlooded()){s.link.busy.has("count")||s.dialogs.
greet();return}let e=$n(s),t=(r,n,o=r)=>e.has(o)&&!s.link.busy.has(r)&&n(e.get(o));t("subscribe",r=>s.subscriptions.subscribe(
r)),s.subscriptions.open(e.get("open"),e.get("unsubscribe"))&&(e.delete("unsubscribe"),s.link.hasTags()&&t("select",r=>s.
pages.askViews(r))),s.link.busy.has("unsubscribe")||s.subscriptions.unsubscribe(e.get("unsubscribe")?.[0]),t("count",r=>s.
cursors.askCursors(r)),await t("verify",r=>s.repair.verify(r.find(n=>n.id===s.ledger.inbox)??r[0])),t("pull",r=>s.pulls.
pull(r)),s.sender.sendOutbox(),t("audience",([r])=>s.audiences.askAudience(r)),t("ack read",r=>s.marks.ack("ack read",r)),
t("ack read",r=>s.marks.ack("hide",r),"hide");let i=s.ledger.now>=s.link.outboxPausedUntil;i&&t("ack read",r=>s.settings.
updateDialogs(r),"update"),s.link.hasTags()?(i&&t("ack read",([r])=>s.tagMarks.sendTagMarks(r),"mark tags"),t("select",r=>s.
pages.askViews(r))):(e.has("select")||e.has("mark tags"))&&s.ledger.wakeAt(s.link.tagsAt),t("count",r=>s.fallback.askHidden(
r.slice(0,ei)),"ask hidden"),t("ack stored",r=>s.marks.isAckDue()&&s.marks.ack("ack stored",r)),s.link.live&&!s.link.busy.
has("count")&&s.dialogs.mayList()&&s.dialogs.list(),s.link.v2&&s.reports.report(e.get("report"))}function Vn(s){if(s.dialogs.
greet(),!s.ledger.out.frames[0].sync_dialogs&&s.ledger.account.history)return;let e=$n(s),t=e.get("subscribe")?.filter(i=>i.
fromNow||!At(s.ledger,i));t?.length&&s.subscriptions.subscribe(t.slice(0,ad)),s.subscriptions.open(e.get("open")),s.pages.
askViews(e.get("select")??[])}var br=(s,e)=>Object.prototype.toString.call(e)===`[object ${s}]`,di=s=>typeof s=="string",vr=s=>typeof s=="function",me=[
"a string",di],rt=["true or false",s=>typeof s=="boolean"],ke=["a number, and not negative",s=>typeof s=="number"&&s>=0],
ks=["a function",vr],Kn={type:me,payload:["a string or a Uint8Array",s=>di(s)||br("Uint8Array",s)],attributes:["a plain \
object of strings",s=>br("Object",s)&&Object.values(s).every(di)],silent:rt,tags:["an array of strings",s=>Array.isArray(
s)&&s.every(di)]},zn={...Kn,kind:me,timeline:me,id:me,target:ke,clientTime:me,expectedRevision:ke},dd={muted:rt,mutedUntilMillis:ke,
pinned:rt,markedUnread:rt,attributes:Kn.attributes},ld={tag:me,withoutReplies:rt,last:ke,count:ke},cd={first:ke,last:ke},
Jn={user:me,device:me,conversations:me,maxAttempts:ke,maxAgeMillis:ke,maxBehind:ke,migrations:["an array of functions",s=>Array.
isArray(s)&&s.every(vr)],overwritingEdits:rt,withoutPushes:rt,dial:ks,token:ks,appVersion:me,onEvent:ks};function nt(s,e,t,i=[]){
O(br("Object",e),s,"must be an object");let r=e,n=Object.keys(t);for(let o of Object.keys(r))O(n.includes(o),o,`is no fi\
eld of ${s}, which has ${n.join(", ")}`);for(let[o,[a,d]]of Object.entries(t)){let l=r[o]===void 0||r[o]===null;O(l?!i.includes(
o):d(r[o]),o,"must be "+a)}}var xs=s=>nt("the content",s,zn);function Qn(s){nt("the submission",s,zn,["kind","timeline"])}
function li(s,e){nt("the update",s,dd,e)}function Yn(s){if(nt("the view",s,ld,["count"]),G("last",s.last??0),G("count",s.
count),!s.tag)return;st("tag",[s.tag]);let e=!gt(s.tag)&&!s.withoutReplies;O(e,"tag","must not be that of a reaction, or\
 go with withoutReplies")}var yr=s=>nt("the interval",s,cd,["first","last"]);function Xn(s){nt("the options",s,{...Jn,store:[
"a Store",t=>["scan","commit"].every(i=>vr(Object(t)[i]))]},["user","device","dial","store"])}function Zn(s){nt("the opt\
ions",s,{...Jn,name:me,store:ks},["user","device","dial"])}function wr(s,e){O(Array.isArray(e)&&e.every(di),s,"must be a\
n array of strings")}var Ts=class s{failed;#e;constructor(e){this.#e=e}static async open(e,t){jn(t);let i=await Sn(e,`${t.user}#${t.device}`,
t.migrations??[]),r=Fn(new Ji(t,e,i));return await r.ledger.load(),await r.outbox.load(),new s(r)}get inbox(){return this.#e.
ledger.inbox}isFeed(e){return this.#e.ledger.isFeed(e)}isMessage(e){return this.#e.ledger.isMessage(e)}stats(){return{...this.#e.
ledger.stats}}timeline(e){return this.#e.ledger.timelines.get(e)?.saved}timelines(){return Array.from(this.#e.ledger.timelines.
values(),t=>t.saved).sort((t,i)=>+!t.pinned-+!i.pinned||i.activityMillis-t.activityMillis||te(t.id,i.id))}outbox(){return this.#e.
outbox.operations.map(e=>({...e}))}messages(e,t=g(1)){let i=this.#e.ledger.timelines.get(e);return this.#r(async()=>i?this.#e.
ledger.read(i,t):[])}async window(e,t,i){let r=this.#e.ledger.timelines.get(e)??St(ae(e),ae(e)),[n,o]=await this.#r(()=>this.#e.
views.windowOf(r,{last:t,count:i}));return o?[n,g(o.first,o.last)]:[n]}async view(e,t,i){let r=this.#e.ledger.timelines.
get(t)??St(ae(t),ae(t)),[n,o]=await this.#r(()=>this.#e.views.viewOf(r,i));return[n,o&&await this.#s(e,o)]}setClockOffset(e,t){
return this.#s(e,i=>i.expiry.setClockOffset(t))}clockWasSetBack(e){this.#e.ledger.setBack=e}mayHaveExpired(e){return this.#e.
expiry.isDue(e)}tick(e){return this.#s(e,()=>{})}connected(e){return this.welcomed(e,{})}welcomed(e,t){return this.#s(e,
i=>eo(i,t,!1))}hello(e){let t=this.#e.link.v2&&!this.#e.link.answered,i={knows_dialogs:!0,knows_tags:!0,knows_withheld:!0};
return this.#s(e,r=>eo(r,i,!0),r=>{Vn(r),t||r.sender.sendWithHello()})}flush(e,t){return this.#s(e,i=>i.reports.flush(t))}awaitsConfirmation(){
return this.#e.reports.awaitsConfirmation()}disconnected(e){return this.#s(e,to)}receive(e,...t){return this.#s(e,async i=>{
if(i.link.up)for(let r of t)await(m(r.id)===0?hd(i,r):md(i,r))})}async follow(e,t,i){hs(t);let r=Object.values(S).includes(
i)&&t!==this.inbox;return O(r,"priority","must be 0 to 2, and not be given for the inbox"),this.#s(e,async n=>{let o=n.ledger.
change(t)??await n.ledger.create(t,0);i===S.OnScreen&&o.priority!==i&&!n.ledger.isSynced(o)&&(o.stale=!0,o.unseen=!0),o.
probed&&=o.priority>S.Background||n.ledger.isSynced(o),o.priority=i,o.refused=o.unfollowable=!1})}async load(e,t,{first:i,
last:r}){return G("first",i),G("last",r),this.#t(e,t,n=>Ci(n,g(i,r)))}async markRead(e,t,i){return G("seq",i),this.#t(e,
t,r=>this.#e.marks.markRead(r,i))}async markTagRead(e,t,i,r){return st("tag",[i]),G("seq",r),this.#s(e,n=>n.tagMarks.markTagRead(
t,i,r))}async markUnread(e,t,i){return G("seq",i),O(i>0,"seq","must be the SeqId of the first message that is unread aga\
in"),this.#t(e,t,r=>Rn(r,i))}async updateDialog(e,t,i){li(i);let r=this.#e.settings.unsentAfter(t,i);return this.#t(e,t,
n=>{n.unsent=r})}clear(e,t){return this.#i(e,t,i=>this.#e.marks.clear(i,!1))}hide(e,t){return this.#i(e,t,i=>this.#e.marks.
clear(i,!0))}forget(e,t){return this.#i(e,t,i=>this.#e.resets.forget(i))}markConsumed(e,t,i,r){return this.#t(e,t,n=>{n.
consumed===i&&(n.consumed=Math.min(r,n.complete))})}async submit(e,t,{salted:i=!1}={}){if(In(t),this.#e.outbox.operation(
t.timeline,t.id))throw new T("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.stringify(t.id)} already`);return this.#s(e,async r=>{
r.ledger.timelines.has(t.timeline)||await r.ledger.create(t.timeline,0),r.settings.replaceMute(t);let n=t.kind==="edit"?
await r.outbox.prepareEdit(t):t;r.outbox.enqueue(i&&t.kind!=="leave"?await Wn(r.ledger,n):n)})}retry(e,t,i){return this.#s(
e,r=>r.outbox.retry(t,i))}discard(e,t,i){return this.#s(e,r=>{let n=r.outbox.operation(t,i);n&&n.state!=="sending"&&r.outbox.
remove(n)})}#t(e,t,i){return this.#s(e,r=>{let n=r.ledger.change(t);return n&&i(n)})}async#i(e,t,i){return O(!this.isFeed(
t),"timeline","must not be one that the device always follows"),this.#t(e,t,i)}async#r(e){if(this.failed)throw this.failed;
try{return await e()}catch(t){throw this.failed=Z(t,"STORE")}}#s(e,t,i=Gn){let r=this.#e;return this.#r(async()=>{r.ledger.
begin(e),await t(r),await r.expiry.reviewLifetimes(),r.outbox.takeMuteChange()&&r.settings.outdate(),r.settings.reviewMutes();
for(let n of[...r.ledger.touched].sort((o,a)=>te(o.id,a.id)))await ud(r,n);return r.outbox.expire(),r.outbox.takeMuteChange()&&
r.settings.outdate(),r.settings.wake(),r.link.up&&await i(r),r.link.fence(),r.ledger.commit()})}};async function kr(s,e,t){
s.ledger.timelines.has(e)||((await s.ledger.create(e,0)).fromNow=t),s.ledger.timelines.get(e).priority===S.Background&&(s.
ledger.change(e).priority=S.Followed)}async function ud(s,e){if(s.ledger.out.changed.push(e.id),!s.ledger.timelines.has(
e.id))return;!e.left&&Zt(s.ledger,e,e.announced)&&await s.stream.skip(e),await s.stream.dropUnreached(e),s.ledger.storePreview(
e),e.floor!==e.saved?.floor&&Tt(e),await pn(s.ledger,e),e.left&&s.resets.settleLeft(e),e.stale&&=!s.ledger.isFeed(e.id),
!e.saved&&s.ledger.account.forgotten?.includes(e.id)&&(s.link.setForgotten(e.id,!1),s.link.relist()),s.settings.settleDialog(
e);let t=e.saved?.unread??0;e.unread!==t&&s.ledger.emit({kind:"unread",timeline:e.id,from:t,to:e.unread}),s.holes.settle(
e),s.ledger.save(e),s.ledger.pending.add(e)}async function eo(s,e,t){to(s),s.link.connect(e,t),s.subscriptions.reset(),s.
marks.reset(),s.reports.reset(),await kr(s,s.ledger.inbox,!0),s.ledger.config.withoutPushes||(await kr(s,s.ledger.deviceInbox,
!1),await kr(s,Pt,!0));for(let i of s.ledger.timelines.values())Object.assign(i,Yt),s.holes.forgetRevised(i),s.ledger.pending.
add(i);s.dialogs.beginListing()}function to(s){s.link.up=!1,s.audiences.disconnect(),s.outbox.disconnect()}async function md(s,e){
await s.link.takeAnswer(e);let t=s.sender.takeEchoed();t&&await s.stream.takePushed({messages:[t]})}async function hd(s,e){
let t=e.head??e.caught_up??e.trimmed;if(e.messages)await s.stream.takePushed(e.messages);else if(e.confirmed)s.reports.takeConfirmation(
m(e.confirmed));else if(e.report_failed)s.reports.takeFailure(e.report_failed);else if(t){let i=s.ledger.known(t.timeline);
if(!i)return;e.head?s.stream.head(i,u(t)):e.caught_up?await s.stream.caughtUp(i,u(t)):await s.stream.raiseFloor(i,u(t))}else if(e.
ended){let i=s.ledger.known(e.ended.metadata?.timeline);i&&s.subscriptions.ended(i,e.ended)}else if(e.receipt)await s.marks.
takeReceipt(e);else if(e.receipts)for(let i of e.receipts.receipts??[])await s.marks.takeReceipt({receipt:i});else e.dialogs_changed?
s.dialogs.takeDialogsChanged(e.dialogs_changed):(e.signal||e.presence)&&s.ledger.emit({kind:"news",frame:e})}var fd=s=>s.unread>0||s.markedUnread&&!s.hidden;function ot(s){let e=s.filter(n=>n.listed&&fd(n)&&Pi(n.id)),t=e.filter(n=>!n.
muted),i=n=>n.reduce((o,a)=>o+a.unread,0),r={unread:i(e),badge:i(t),unreadDialogs:e.length,badgeDialogs:t.length};for(let{
unreadMentions:n,muted:o}of e)n&&(r.mentions=(r.mentions??0)+n,o&&(r.mutedMentions=(r.mutedMentions??0)+n));return r}var pd=256,gd=256,bd=1e3,Ft=class s{constructor(e,t){this.options=e;this.#e=t,this.#t=new Mi(e,{connected:i=>this.#h((r,n)=>(this.#a=
i,i.upgraded?r.hello(n):r.welcomed(n,i.welcome))).then(()=>this.#u.flush(),We),frame:i=>this.#j(i),disconnected:()=>{this.#d=
void 0,this.#m?.(),this.#w((i,r)=>i.disconnected(r))},statusChanged:()=>this.#_(),suspending:()=>this.#w((i,r)=>i.flush(
r,!0))}),this.#w((i,r)=>i.tick(r))}options;#e;#t;#i=new Set;#r=new Map;#s=new Set;#n=Promise.resolve();#o;#a;#d;#l;#u=new Oi;#c;#m;#v=!1;#g=0;#b=0;static async open(e){
await en();let t=await Ts.open(e.store,e).catch(i=>Promise.reject(Z(i,"STORE")));return new s(e,t)}get clockOffset(){return this.#t.
status.clockOffset}#M={submit:e=>this.#h((t,i)=>t.submit(i,e,{salted:!0})),retry:(e,t)=>this.#h((i,r)=>i.retry(r,e,t)),discard:(e,t)=>this.#h(
(i,r)=>i.discard(r,e,t)),follow:(e,t)=>this.#h((i,r)=>i.follow(r,e,t)),load:(e,t)=>this.#h((i,r)=>i.load(r,e,t)),markRead:(e,t)=>this.#h(
(i,r)=>i.markRead(r,e,t)),markUnread:(e,t)=>this.#h((i,r)=>i.markUnread(r,e,t)),markTagRead:(e,t,i)=>this.#h((r,n)=>r.markTagRead(
n,e,t,i)),clear:e=>this.#h((t,i)=>t.clear(i,e)),hide:e=>this.#h((t,i)=>t.hide(i,e)),updateDialog:(e,t)=>this.#h((i,r)=>i.
updateDialog(r,e,t)),forget:e=>(this.#S(),this.#h((t,i)=>t.forget(i,e))),watch:async(e,t)=>this.#t.watch({presence:e,receipts:t}),
call:(e,t)=>t&&this.#f?this.#O(e):this.#k(e),setOnline:async e=>e?this.#t.setOnline(!0):this.#p(()=>this.#t.setOnline(!1)),
stats:async()=>this.#e.stats(),messages:(e,t)=>this.#P(()=>this.#e.messages(e,t)).then(i=>i.filter(r=>this.#e.isMessage(
r)).map(ue)),logout:()=>this.close().then(()=>Gi(this.options.store))};run(e,...t){return this.#c?this.#c.then(()=>this.
run(e,...t)):this.#M[e](...t)}observe(e,t){let i={query:e,observer:t,due:!1};return this.#i.add(i),this.#C(i),()=>{this.#i.
delete(i)}}consume(e,t){this.#r.set(e,t),this.#T(async()=>this.#e.timelines().forEach(i=>this.#L(i.id))).catch(We)}close(e=()=>this.#y()){
return this.#c?this.#c.then(()=>this.close(e)):(this.#T(async()=>this.#v=!0).catch(We),this.#p(e))}abandon(){let e=this.#y();
return this.#t.setOnline(!1),e}#y(){return this.#T(async()=>this.#A(Ie())).catch(We)}async#p(e){if(!this.#f)return e();let t=new Promise(
i=>{let r=setTimeout(i,bd);this.#w((n,o)=>(this.#m=()=>{clearTimeout(r),i()},n.flush(o,!0)))});return this.#c=t.then(e).
finally(()=>this.#c=this.#m=void 0),this.#c}get#f(){let{phase:e,receiptsOnScreen:t}=this.#t.status;return e==="online"&&
!!t}#O(e){return this.#T(async()=>{let t=await this.#e.flush(this.#x(),!1);return this.#a?.upgraded&&t.frames.push(e),this.#D(
t),{}})}#S(){return this.#h((e,t)=>e.flush(t,!1)).then(()=>this.#u.flush(),We)}async#k(e){return this.#f&&await this.#S(),
this.#t.call(e).finally(()=>this.#E(e))}#_(){if(this.#R(i=>i.of==="status"),!this.#a)return;let{clockOffset:e,clockError:t}=this.#t.
status;t>0&&this.#w((i,r)=>i.setClockOffset(r,e))}#P(e){return this.#T(async()=>{if(this.#v)throw Ie();return this.#e.mayHaveExpired(
this.#x())&&this.#D(await this.#e.tick(this.#x())),e()})}#A(e){this.#o??=e,clearTimeout(this.#l),this.#t.fail(e)}#x(){return this.#b=
Math.max(this.#b,this.#g-Date.now()),this.#e.clockWasSetBack(this.#b),this.#g=Date.now()+this.#b}#T(e){let t=this.#n.then(
()=>this.#o?Promise.reject(this.#o):e());return this.#n=t.catch(()=>this.#e.failed&&this.#A(this.#e.failed)),t}#h(e){return this.#T(
async()=>this.#D(await e(this.#e,this.#x())))}#w(e){this.#h(e).catch(We)}#E({update_dialogs:e,sync_dialogs:t,ack:i}){!e&&
!t&&i?.reader!==this.options.user||this.#w((r,n)=>r.receive(n,{dialogs_changed:{}}))}#j(e){if(this.#c&&!(e.confirmed??e.
report_failed??e.done))return;if(this.#d&&this.#d.length<pd)return void this.#d.push(e);let t=this.#d=[e];this.#w((i,r)=>(this.#d===
t&&(this.#d=void 0),i.receive(r,...t)))}#D({frames:e,events:t,changed:i,wake:r}){if(clearTimeout(this.#l),r!==void 0){let a=Math.
min(Math.max(0,r-this.#x()),2147483647);this.#l=setTimeout(()=>this.#w((d,l)=>d.tick(l)),a)}this.#u.send(this.#a,e,this.#n),
this.#e.awaitsConfirmation()||this.#m?.();let n=new Set(t.flatMap(a=>"operation"in a?[a.timeline]:[]));this.#R(a=>a.of===
"window"?i.includes(a.timeline)||n.has(a.timeline):a.of==="outbox"?n.size>0:a.of==="timelines"&&i.length>0);let{onEvent:o}=this.
options;if(o)for(let a of t)queueMicrotask(()=>o(Nn(a)));for(let a of i)this.#L(a)}#R(e){for(let t of this.#i)e(t.query)&&
this.#C(t)}#C(e){if(e.due)return;e.due=!0;let t=i=>queueMicrotask(()=>this.#i.has(e)&&e.observer(i()));if(e.query.of==="\
status")return t(()=>(e.due=!1,this.#t.status));this.#P(async()=>{e.due=!1;let i=this.#i.has(e)&&await this.#I(e.query);
t(()=>i)}).catch(We)}async#I(e){let t=this.#e;if(e.of==="outbox")return t.outbox().map(ue);if("totals"in e)return ot(t.timelines());
if(e.of!=="window")return t.timelines().filter(d=>!d.hidden&&!t.isFeed(d.id)).map(io);let[i,r]=await t.view(this.#x(),e.
timeline,e);r&&this.#D(r);let{timeline:n,messages:o,pending:a}=i;return{...i,timeline:io(n),messages:o.map(ue),pending:a.
map(ue)}}#L(e){for(let[t,i]of this.#r){let r=this.#e.timeline(e);!r||!e.startsWith(t)||r.consumed>=r.complete||this.#s.has(
e)||(this.#s.add(e),this.#q(e,i).catch(We))}}async#q(e,t){let[i,r,n]=await this.#P(async()=>{let o=this.#e.timeline(e)??
ae(e),a=Math.min(Math.max(o.consumed,B(o)-1)+gd,o.complete);return[o.consumed,a,await this.#e.messages(e,g(o.consumed+1,
a))]});for(let o of n)for(;!this.#o&&!await vd(t,o);)await new Promise(a=>setTimeout(a,1e3));await this.#h((o,a)=>(this.#s.
delete(e),o.markConsumed(a,e,i,r)))}};function io(s){let e=s.newest&&ue(s.newest);return e===s.newest?s:{...s,newest:e}}
function We(){}async function vd(s,e){try{return await s(ue(e)),!0}catch{return!1}}var Ms=class s{inbox;settings;#e;#t;constructor(e,t){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=e,this.#t=
t}static async open(e){return Xn(e),new s(e.user,await Ft.open(e))}async send(e,t){return xs(t),this.submit({...t,kind:"\
append",timeline:e})}async edit(e,t,i){return xs(i),this.submit({...i,kind:"edit",timeline:e,target:t})}recall(e,t){return this.
submit({kind:"recall",timeline:e,target:t})}react(e,t,i){return this.#i("react",e,t,i)}unreact(e,t,i){return this.#i("un\
react",e,t,i)}async#i(e,t,i,r){return G("seq",i),He("key",r,64),this.send(t,{type:"reaction",tags:[`${e}/${i}/${r}`]})}leave(e){
return this.submit({kind:"leave",timeline:e})}set(e,t){return this.send(this.settings,{type:e,payload:t})}async submit(e){
Qn(e);let t=e.id||ht(),i=e.kind==="append"?new Date(Date.now()+this.#t.clockOffset).toISOString():"",r=pe(e.payload??""),
n=yd(e);return await this.#t.run("submit",{...e,id:t,payload:r,attributes:n,clientTime:e.clientTime||i}),t}retry(e,t){return this.#t.
run("retry",e,t)}discard(e,t){return this.#t.run("discard",e,t)}follow(e,t){return this.#t.run("follow",e,t)}async load(e,t){
return yr(t),this.#t.run("load",e,t)}markRead(e,t){return this.#t.run("markRead",e,t)}markTagRead(e,t,i){return this.#t.
run("markTagRead",e,t,i)}markUnread(e,t){return this.#t.run("markUnread",e,t)}async updateDialog(e,t){return li(t),this.#t.
run("updateDialog",e,{...t,attributes:{...t.attributes}})}mute(e,t){return this.#r(e,{muted:t})}muteUntil(e,t){return this.#r(
e,{muted:t!==0,mutedUntilMillis:t})}pin(e,t){return this.#r(e,{pinned:t})}setMarkedUnread(e,t){return this.#r(e,{markedUnread:t})}setDialogAttributes(e,t){
return this.#r(e,{attributes:t})}async#r(e,t){return li(t,Object.keys(t)),this.updateDialog(e,t)}clear(e){return this.#t.
run("clear",e)}hide(e){return this.#t.run("hide",e)}forget(e){return this.#t.run("forget",e)}async watch(e,t){return wr(
"presence",e),wr("receipts",t),this.#t.run("watch",e,t)}call(e){return this.#t.run("call",e)}async signal(e,t,i=""){xs({
type:t,payload:i});let r={timelines:[e],sender:this.#e,type:t,payload:pe(i)};qn(e,t,r.payload),await this.#t.run("call",
{signal:r},!0)}setOnline(e){return this.#t.run("setOnline",e)}stats(){return this.#t.run("stats")}async messages(e,t){return t!==
void 0&&yr(t),this.#t.run("messages",e,t)}status(e){return this.#t.observe({of:"status"},e)}outbox(e){return this.#t.observe(
{of:"outbox"},e)}timelines(e){return this.#t.observe({of:"timelines"},e)}totals(e){let t=i=>e(Array.isArray(i)?ot(i):i);
return this.#t.observe({of:"timelines",totals:!0},t)}window(e,t,i,r){return G("last",t),G("count",i),this.view(e,{last:t,
count:i},r)}view(e,t,i){Yn(t);let r={...t,of:"window",timeline:e,last:t.last??0},n=o=>({...o,messages:o.messages.filter(
a=>Xe(r,a)),pending:o.pending.filter(a=>ki(r,a))});return this.#t.observe(r,o=>i(o.summaries?o:n(o)))}consume(e,t){this.#t.
consume(e,t)}close(){return this.#t.close()}logout(){return this.#t.run("logout")}};function yd({kind:s,attributes:e,silent:t,
tags:i}){let r=[...new Set(i)];st("tags",r);let n={...e};return(t||gt(r[0]))&&(n[kt]??=""),i&&(n[Ue]=r.join(`
`)),i?.length===0&&s!=="edit"&&delete n[Ue],n}function Os(s){return new Promise(e=>s.aborted?e(0):s.addEventListener("abort",e))}var Ps=class{constructor(e,t,i,r){this.
name=e;this.fenced=t;this.ended=i;this.hold=r;this.#s=e+`
fenced`,this.#n=e+`
term `;let n={signal:i};i.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#o(
!0),n),globalThis.document?.addEventListener("resume",()=>this.#o(!1),n),globalThis.addEventListener?.("pagehide",o=>o.persisted&&
this.#o(!0),n),globalThis.addEventListener?.("pageshow",()=>this.#o(!1),n)}name;fenced;ended;hold;#e=new AbortController;#t=!1;#i=!1;#r=Promise.
resolve();#s;#n;run(){let e=()=>this.#a().finally(()=>this.#r);return this.fenced?navigator.locks.request(this.#s,{mode:"\
shared"},e):e()}async takeOver(e){let{held:t=[]}=await navigator.locks.query(),i=t.find(n=>n.name===this.name)?.clientId;
!(this.fenced&&t.some(n=>n.name===this.#s&&n.clientId===i))||this.#t||!e()||(this.#i=!0,this.#e.abort())}#o(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#a(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,t=this.#i?{steal:!0}:
{signal:e.signal};this.#i=!1;try{this.#t?await Os(e.signal):await navigator.locks.request(this.name,t,()=>this.#d(e))}catch(i){
if(i.name!=="AbortError")throw i}finally{e.abort()}}}async#d(e){if(e.signal.aborted)return;let t=ht(),i=navigator.locks.
request(this.#n+t,async()=>{let{held:r=[]}=await navigator.locks.query(),o=r.filter(a=>a.name.startsWith(this.#n)).map(a=>a.
name.slice(this.#n.length)).filter(a=>a!==t);e.signal.aborted||await this.hold({id:t,rivals:o,over:e.signal,end:()=>e.abort()})});
this.#r=Promise.allSettled([this.#r,i]),await Promise.race([Os(e.signal),i]),this.fenced&&this.#t||await i}};var wd=5e3,Ss=class{constructor(e,t){this.host=e;this.term=t}host;term;#e=new Map;#t=[];#i;#r=Promise.resolve();async run(){
let{id:e,over:t}=this.term,i;this.#n();try{i=await this.host.openStore();let o=d=>this.#s({is:"event",from:e,event:d}),a=this.#i=
await Ft.open({...this.host.options,store:i,onEvent:o});a.observe({of:"status"},({phase:d,error:l})=>{d==="failed"&&l.reason!==
"CLOSED"&&this.#o(l)}),this.host.consumers.forEach((d,l)=>a.consume(l,d)),this.#n()}catch(o){this.#o(Nt(o))}await Os(t),
this.host.say({is:"resigned",from:e}),await this.#i?.abandon(),i?.close?.();let r=new AbortController,n=setTimeout(()=>r.
abort(),wd);await Promise.allSettled(this.#t.map(o=>this.#u(o,r.signal,()=>{}))),clearTimeout(n)}async close(e){this.#i?
await this.#i.close(async()=>e()):e()}consume(e,t){this.#i?.consume(e,t)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==
this.term.id))switch(e.is){case"who":return this.#n(e.from);case"resigned":return this.#n();case"request":return this.#a(
e.from,e.id,e.request);case"unsubscribe":return this.#e.get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.
observations.delete(e.id)}}#s(e){this.term.over.aborted||this.host.say(e)}#n(e){this.#s({is:this.#i?"holder":"opening",from:this.
term.id,to:e})}#o(e){this.term.over.aborted||(this.#t=[...this.#e.keys()].filter(t=>t!==this.host.id),this.#s({is:"faile\
d",from:this.term.id,error:e}))}#a(e,t,i){let r=this.#i,n=this.#l(e),o=this.term.id,a=h=>this.#s({is:"result",from:o,to:e,
id:t,result:h});if("query"in i){let h=I=>this.#d(I,a),b=i.query.of==="status"?h:a;return void n.observations.set(t,r.observe(
i.query,b))}let{command:d,args:l}=i;d==="watch"&&(n.watch=l),d==="setOnline"&&this.#s({is:"online",from:o,online:!!l[0]}),
(d==="watch"?this.#c():r.run(d,...l)).then(a,h=>this.#s({is:"result",from:o,to:e,id:t,error:Nt(h)})).then(()=>d==="logou\
t"&&this.#o(Nt(Ie())))}#d(e,t){let i=async()=>{e.phase==="stopped"&&await this.#i.options.store.scan("","").catch(()=>{})};
this.#r=this.#r.then(i).then(()=>t(e))}#l(e){let t=this.#e.get(e);if(t)return t;let i={observations:new Map,watch:[[],[]]};
this.#e.set(e,i);let r=()=>(this.#e.delete(e),i.observations.forEach(n=>n()),this.#c());return this.#u(e,this.term.over,
r).catch(()=>{}),i}#u(e,t,i){return navigator.locks.request(`${this.host.name}/${e}`,{signal:t},i)}#c(){let e=t=>[...new Set(
[...this.#e.values()].flatMap(i=>i.watch[t]))];return this.#i.run("watch",e(0),e(1))}};function Nt(s){let{reason:e,message:t}=Z(
s,"STORE");return{reason:e,message:t}}var Mr="records",so=0,ro=s=>[s];async function Pr(s,e){let t=new Or(s,e);return await t.open(),{async scan(i,r){if(r<i)return[];let n=IDBKeyRange.bound(
i,r),[o,a]=await t.transact("readonly",l=>[l.getAllKeys(n),l.getAll(n)]),d=a.result;return o.result.map((l,c)=>[l,d[c]])},
commit:i=>t.transact("readwrite",r=>{for(let[n,o]of i.deletes)n<=o&&r.delete(IDBKeyRange.bound(n,o));for(let[n,o]of i.puts)
r.put(o,n)}),close:()=>t.end()}}var xr=()=>new T("STORE","the browser has cleared the local store"),kd=["InvalidStateErr\
or","AbortError","UnknownError"],Or=class{constructor(e,t){this.name=e;this.term=t}name;term;#e;#t;#i;#r;async open(){try{
if(this.#t=await this.#n(),!this.term)return;let{rivals:e}=this.term;await this.#o("readwrite",t=>{t.delete(IDBKeyRange.
lowerBound([]));for(let i of e)t.put("",ro(i))})}catch(e){throw this.end(Z(e,"STORE"))}}end(e=new T("STORE","the local s\
tore is closed")){return this.#e?.close(),this.#r??=e}transact(e,t){return this.#o(e,t).catch(async i=>{if(this.#r||!kd.
includes(i?.name))throw i;return await(this.#i??=this.#s().finally(()=>this.#i=void 0)),this.#o(e,t)}).catch(i=>Promise.
reject(this.#r??Z(i,"STORE")))}async#s(){this.#e.close(),await this.#n()!==this.#t&&this.end(xr())}async#n(){let e=ee(globalThis.
indexedDB,"IndexedDB","pass a store of your own").open(this.name,1),t=await new Promise((i,r)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(Mr).put(Math.random(),so);this.end(xr()),e.transaction.abort()},e.onsuccess=()=>i(
e.result),e.onerror=()=>r(e.error?.name==="VersionError"?this.end($i()):e.error)});t.onversionchange=({newVersion:i})=>this.
end(i===null?xr():$i());try{return(await Tr(t,"readonly",i=>i.get(so))).result}finally{this.#e=t,this.#r&&t.close()}}async#o(e,t){
let{term:i}=this;if(this.#r||i?.over.aborted)throw this.end();if(!i)return Tr(this.#e,e,t);let r=ro(i.id),n;try{let o=await Tr(
this.#e,e,a=>(e==="readonly"?n=a.count(r):(a.add("",r),a.delete(r)),t(a)));if(!n?.result)return o}catch(o){if(o.name!=="\
ConstraintError")throw o}throw i.end(),this.end()}};function Tr(s,e,t){return new Promise((i,r)=>{let n=s.transaction(Mr,
e,{durability:"strict"});n.onabort=()=>r(n.error??"the transaction was aborted");try{let o=t(n.objectStore(Mr));n.oncomplete=
()=>i(o),n.commit?.()}catch(o){r(o),n.abort()}})}async function Ar(s){ee(globalThis.navigator?.locks,"navigator.locks","use Device.open"),ee(globalThis.BroadcastChannel,
"BroadcastChannel","use Device.open"),Zn(s);let e=new _r(s);return await e.run("stats"),new Ms(s.user,e)}var no=1e3,xd=2,
Sr=6,_r=class{constructor(e){this.options=e;this.#t=e.name??`tidemark/${e.user}#${e.device}`,this.#i=new BroadcastChannel(
this.#t);let{signal:t}=this.#r;this.#a=new Ps(this.#t,!e.store,t,i=>this.#x(i)),this.#s=navigator.locks.request(`${this.#t}\
/${this.#e}`,()=>{this.#i.onmessage=({data:r})=>this.#O(r),this.#f({is:"who",from:this.#e});let i=setInterval(()=>this.#T(),
no);return this.#a.run().finally(()=>clearInterval(i))}).catch(i=>this.#P(Z(i,"STORE"))),this.observe({of:"status"},i=>this.#g=
i)}options;#e=ht();#t;#i;#r=new AbortController;#s;#n=new Map;#o=new Map;#a;#d=0;#l;#u;#c=0;#m=!1;#v=Date.now();#g={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#b;#M=!1;get clockOffset(){return this.#g.clockOffset}run(e,...t){
return e==="logout"&&this.#r.signal.aborted?this.#y():(e==="watch"&&(this.#b=t),e==="setOnline"&&(this.#M=!t[0]),new Promise(
(i,r)=>{this.#r.signal.throwIfAborted(),this.#p({request:{command:e,args:structuredClone(t)},resolve:i,reject:r})}))}observe(e,t){
let i=this.#p({request:{query:e},resolve:t});return this.#r.signal.aborted?this.#A(i):this.#m&&e.of==="status"&&queueMicrotask(
()=>this.#_(i,this.#g)),()=>{this.#n.delete(i),this.#l&&this.#f({is:"unsubscribe",from:this.#e,to:this.#l,id:i})}}consume(e,t){
this.#o.set(e,t),this.#u?.consume(e,t)}async close(){this.#l&&await this.run("markRead","",0).catch(()=>{});let e=()=>this.#P(
Ie());this.#u?await this.#u.close(e):e(),await this.#s}async#y(){await this.#s,await navigator.locks.request(this.#t,{ifAvailable:!0},
async e=>{if(!e)throw Ie();let t=await(this.options.store??Pr)(this.#t);await Gi(t).finally(()=>t.close?.())})}#p(e){let t=++this.#d;
return this.#n.set(t,e),this.#l&&this.#f({is:"request",from:this.#e,to:this.#l,id:t,request:e.request}),t}#f(e){this.#r.
signal.aborted||((!e.to||e.to!==this.#e&&e.to!==this.#u?.term.id)&&this.#i.postMessage(e),queueMicrotask(()=>this.#O(e)))}#O(e){
if(!this.#r.signal.aborted&&(this.#u?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||e.is==="holder"||e.is===
"result")&&this.#h(e.from),e.is){case"holder":return this.#S(e.from);case"result":return e.from===this.#l?this.#_(e.id,e.
result,e.error):void 0;case"online":return void(this.#M=!e.online);case"event":return this.options.onEvent?.(e.event);case"\
failed":return this.#P(new T(e.error.reason,e.error.message))}}#S(e){if(e===this.#l)return;let t=!!this.#l;this.#l=e,this.#m=
!1,this.#k(e,t),this.#M&&this.#p({request:{command:"setOnline",args:[!1]},resolve(){}}),this.#b&&this.#p({request:{command:"\
watch",args:this.#b},resolve(){}})}#k(e,t=!0){let i=this.#e;for(let[r,n]of this.#n)n.repeated=t,t&&"query"in n.request&&
this.#f({is:"unsubscribe",from:i,to:e,id:r}),this.#f({is:"request",from:i,to:e,id:r,request:n.request})}#_(e,t,i){let r=this.#n.
get(e);r&&"command"in r.request&&this.#n.delete(e),!i||r?.repeated&&i.reason==="MESSAGE_ID_CONFLICT"?r?.resolve(t):r?.reject?.(
new T(i.reason,i.message))}#P(e){if(!this.#r.signal.aborted){this.#r.abort(e),this.#i.close();for(let t of this.#n.keys())
this.#A(t)}}#A(e){let{request:t,reject:i}=this.#n.get(e),r=this.#r.signal.reason,n={...this.#g,phase:"failed",error:Nt(r)};
"query"in t&&t.query.of==="status"&&queueMicrotask(()=>this.#_(e,n)),i?.(r)}async#x(e){let{options:t}=this,i=this.#t,r=()=>t.
store?.(i)??Pr(i,e),n={id:this.#e,name:i,options:t,consumers:this.#o,openStore:r,say:this.#f.bind(this)};this.#u=new Ss(
n,e),await this.#u.run()}#T(){if(this.#r.signal.aborted)return;let e=Date.now()-this.#v>Sr*no;if(this.#v=Date.now(),e&&this.#l&&
this.#l!==this.#u?.term.id&&this.#k(this.#l),++this.#c%xd===0&&this.#f({is:"who",from:this.#e}),!(this.#c<Sr)){if(!this.#m){
this.#m=!0;let t=Nt(Y("the tab that holds the store does not answer"));this.#w({...this.#g,phase:"connecting",error:t})}
this.#a.takeOver(()=>this.#c>=Sr).catch(()=>{})}}#h(e){this.#c=0,!(e!==this.#l||!this.#m)&&(this.#m=!1,this.#k(e))}#w(e){
for(let[t,{request:i}]of this.#n)"query"in i&&i.query.of==="status"&&queueMicrotask(()=>this.#_(t,e))}};function oo(s){let e=s.shift(),t=(e.hello?21e3:16e4)-JSON.stringify(e).length,i=[];for(;s.length>0&&i.length<60;){let{history:r,
...n}=s[0];if(t-=JSON.stringify(s[0]).length+1,t<0||n.report||r&&(!e.hello||i.length>0))break;s.shift(),r&&(e={...e,history:r}),
e.report&&e.id===void 0?e={...e,id:"0",...n}:i.push(n)}return JSON.stringify(i.length>0?{...e,frames:i}:e)}function Dr({
frames:s,...e}){return s?.length?s.flatMap(Dr):[e]}var Rr="tidemark.v1.json",ao="tidemark.v2.json";function Cr(s,e=ee(globalThis.WebSocket,"WebSocket","pass one")){let t=e===
globalThis.WebSocket||"protocol"in Object(e.prototype),i=t?[ao,Rr]:Rr,r=n=>{try{return new e(n,i)}catch(o){if(!t)throw o;
return new e(n,Rr)}};return nn(s,(n,o)=>Td(r(n.replace(/^http/,"ws")+"/v1/connect"),o))}function Td(s,e){let t=[],i=!1,r,
n=()=>{for(;t.length>0;)s.send(r?oo(t):JSON.stringify(t.shift()))},o=d=>e.closed(d),a=async()=>{s.protocol===ao&&(r=xi.get(
t[0]?.hello??{})),r&&await r(),i=!0,n()};return s.addEventListener("open",()=>{a().catch(o)}),s.addEventListener("messag\
e",({data:d})=>{try{for(let l of Dr(JSON.parse(String(d))))e.frame(l)}catch(l){o(l)}}),s.addEventListener("error",()=>o(
Y("the WebSocket has failed"))),s.addEventListener("close",()=>o(Y("the WebSocket was closed"))),{send(d){t.push(d),i&&(r?
t.length===1&&Promise.resolve().then(n).catch(o):n())},close:()=>s.close()}}async function ci(s,e,t){let i=t?{Authorization:"Bearer "+t}:void 0,r=await fetch("api/"+s,e&&{method:"POST",headers:i,body:JSON.
stringify(e)});if(r.status===401)throw new je("This device was signed out. Wipe it, and sign in again.");if(!r.ok)throw new Error(
await r.text());return r.json()}var lo=async()=>(await ci("gateways")).map(s=>s.startsWith("/")?location.origin+s:s),co=()=>ci(
"search-server"),As=(s,e)=>ci("sign-in",{user:s,device:e}),_s=class{constructor(e){this.session=e}session;token=()=>ci("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,t){return this.#e("membe\
rs",{conversation:e,members:t})}remove(e,t){return this.#e("remove",{conversation:e,user:t})}rename(e,t){return this.#e(
"rename",{conversation:e,title:t})}setLifetime(e,t){return this.#e("lifetime",{conversation:e,seconds:t})}setPermissions(e,t){
return this.#e("permissions",{conversation:e,...t})}pushKey(){return this.#e("push-key",{})}subscribe(e){return this.#e(
"subscription",{subscription:e})}async#e(e,t){return ci(e,t,await this.token())}};var mo=11;function Md(s,e){var t=e.attributes,i,r,n,o,a;if(!(e.nodeType===mo||s.nodeType===mo)){for(var d=t.length-1;d>=
0;d--)i=t[d],r=i.name,n=i.namespaceURI,o=i.value,n?(r=i.localName||r,a=s.getAttributeNS(n,r),a!==o&&(i.prefix==="xmlns"&&
(r=i.name),s.setAttributeNS(n,r,o))):(a=s.getAttribute(r),a!==o&&s.setAttribute(r,o));for(var l=s.attributes,c=l.length-
1;c>=0;c--)i=l[c],r=i.name,n=i.namespaceURI,n?(r=i.localName||r,e.hasAttributeNS(n,r)||s.removeAttributeNS(n,r)):e.hasAttribute(
r)||s.removeAttribute(r)}}var Ds,Od="http://www.w3.org/1999/xhtml",z=typeof document>"u"?void 0:document,Pd=!!z&&"conten\
t"in z.createElement("template"),Sd=!!z&&z.createRange&&"createContextualFragment"in z.createRange();function _d(s){var e=z.
createElement("template");return e.innerHTML=s,e.content.childNodes[0]}function Ad(s){Ds||(Ds=z.createRange(),Ds.selectNode(
z.body));var e=Ds.createContextualFragment(s);return e.childNodes[0]}function Dd(s){var e=z.createElement("body");return e.
innerHTML=s,e.childNodes[0]}function Rd(s){return s=s.trim(),Pd?_d(s):Sd?Ad(s):Dd(s)}function Rs(s,e){var t=s.nodeName,i=e.
nodeName,r,n;return t===i?!0:(r=t.charCodeAt(0),n=i.charCodeAt(0),r<=90&&n>=97?t===i.toUpperCase():n<=90&&r>=97?i===t.toUpperCase():
!1)}function Cd(s,e){return!e||e===Od?z.createElement(s):z.createElementNS(e,s)}function Ld(s,e){for(var t=s.firstChild;t;){
var i=t.nextSibling;e.appendChild(t),t=i}return e}function Lr(s,e,t){s[t]!==e[t]&&(s[t]=e[t],s[t]?s.setAttribute(t,""):s.
removeAttribute(t))}var ho={OPTION:function(s,e){var t=s.parentNode;if(t){var i=t.nodeName.toUpperCase();i==="OPTGROUP"&&
(t=t.parentNode,i=t&&t.nodeName.toUpperCase()),i==="SELECT"&&!t.hasAttribute("multiple")&&(s.hasAttribute("selected")&&!e.
selected&&(s.setAttribute("selected","selected"),s.removeAttribute("selected")),t.selectedIndex=-1)}Lr(s,e,"selected")},
INPUT:function(s,e){Lr(s,e,"checked"),Lr(s,e,"disabled"),s.value!==e.value&&(s.value=e.value),e.hasAttribute("value")||s.
removeAttribute("value")},TEXTAREA:function(s,e){var t=e.value;s.value!==t&&(s.value=t);var i=s.firstChild;if(i){var r=i.
nodeValue;if(r==t||!t&&r==s.placeholder)return;i.nodeValue=t}},SELECT:function(s,e){if(!e.hasAttribute("multiple")){for(var t=-1,
i=0,r=s.firstChild,n,o;r;)if(o=r.nodeName&&r.nodeName.toUpperCase(),o==="OPTGROUP")n=r,r=n.firstChild,r||(r=n.nextSibling,
n=null);else{if(o==="OPTION"){if(r.hasAttribute("selected")){t=i;break}i++}r=r.nextSibling,!r&&n&&(r=n.nextSibling,n=null)}
s.selectedIndex=t}}},ui=1,fo=11,po=3,go=8;function $e(){}function Ed(s){if(s)return s.getAttribute&&s.getAttribute("id")||
s.id}function jd(s){return function(t,i,r){if(r||(r={}),typeof i=="string")if(t.nodeName==="#document"||t.nodeName==="HT\
ML"){var n=i;i=z.createElement("html"),i.innerHTML=n}else if(t.nodeName==="BODY"){var o=i;i=z.createElement("html"),i.innerHTML=
o;var a=i.querySelector("body");a&&(i=a)}else i=Rd(i);else i.nodeType===fo&&(i=i.firstElementChild);var d=r.getNodeKey||
Ed,l=r.onBeforeNodeAdded||$e,c=r.onNodeAdded||$e,h=r.onBeforeElUpdated||$e,b=r.onElUpdated||$e,I=r.onBeforeNodeDiscarded||
$e,_=r.onNodeDiscarded||$e,V=r.onBeforeElChildrenUpdated||$e,ne=r.skipFromChildren||$e,X=r.addChild||function(v,y){return v.
appendChild(y)},Q=r.childrenOnly===!0,q=Object.create(null),Te=[];function Re(v){Te.push(v)}function dt(v,y){if(v.nodeType===
ui)for(var D=v.firstChild;D;){var k=void 0;y&&(k=d(D))?Re(k):(_(D),D.firstChild&&dt(D,y)),D=D.nextSibling}}function Ce(v,y,D){
I(v)!==!1&&(y&&y.removeChild(v),_(v),dt(v,D))}function $t(v){if(v.nodeType===ui||v.nodeType===fo)for(var y=v.firstChild;y;){
var D=d(y);D&&(q[D]=y),$t(y),y=y.nextSibling}}$t(t);function lt(v){c(v);for(var y=v.firstChild;y;){var D=y.nextSibling,k=d(
y);if(k){var M=q[k];M&&Rs(y,M)?(y.parentNode.replaceChild(M,y),ze(M,y)):lt(y)}else lt(y);y=D}}function pi(v,y,D){for(;y;){
var k=y.nextSibling;(D=d(y))?Re(D):Ce(y,v,!0),y=k}}function ze(v,y,D){var k=d(y);if(k&&delete q[k],!D){var M=h(v,y);if(M===
!1||(M instanceof HTMLElement&&(v=M,$t(v)),s(v,y),b(v),V(v,y)===!1))return}v.nodeName!=="TEXTAREA"?gi(v,y):ho.TEXTAREA(v,
y)}function gi(v,y){var D=ne(v,y),k=y.firstChild,M=v.firstChild,ut,Me,mt,bi,Le;e:for(;k;){for(bi=k.nextSibling,ut=d(k);!D&&
M;){if(mt=M.nextSibling,k.isSameNode&&k.isSameNode(M)){k=bi,M=mt;continue e}Me=d(M);var vi=M.nodeType,Ee=void 0;if(vi===
k.nodeType&&(vi===ui?(ut?ut!==Me&&((Le=q[ut])?mt===Le?Ee=!1:(v.insertBefore(Le,M),Me?Re(Me):Ce(M,v,!0),M=Le,Me=d(M)):Ee=
!1):Me&&(Ee=!1),Ee=Ee!==!1&&Rs(M,k),Ee&&ze(M,k)):(vi===po||vi==go)&&(Ee=!0,M.nodeValue!==k.nodeValue&&(M.nodeValue=k.nodeValue))),
Ee){k=bi,M=mt;continue e}Me?Re(Me):Ce(M,v,!0),M=mt}if(ut&&(Le=q[ut])&&Rs(Le,k))D||X(v,Le),ze(Le,k);else{var Zs=l(k);Zs!==
!1&&(Zs&&(k=Zs),k.actualize&&(k=k.actualize(v.ownerDocument||z)),X(v,k),lt(k))}k=bi,M=mt}pi(v,M,Me);var Xr=ho[v.nodeName];
Xr&&Xr(v,y)}var F=t,ct=F.nodeType,Yr=i.nodeType;if(!Q){if(ct===ui)Yr===ui?Rs(t,i)||(_(t),F=Ld(t,Cd(i.nodeName,i.namespaceURI))):
F=i;else if(ct===po||ct===go){if(Yr===ct)return F.nodeValue!==i.nodeValue&&(F.nodeValue=i.nodeValue),F;F=i}}if(F===i)_(t);else{
if(i.isSameNode&&i.isSameNode(F))return;if(ze(F,i,Q),Te)for(var Ys=0,aa=Te.length;Ys<aa;Ys++){var Xs=q[Te[Ys]];Xs&&Ce(Xs,
Xs.parentNode,!1)}}return!Q&&F!==t&&t.parentNode&&(F.actualize&&(F=F.actualize(t.ownerDocument||z)),t.parentNode.replaceChild(
F,t)),F}}var Id=jd(Md),bo=Id;function f(s,e={},...t){let i=document.createElement(s);for(let[r,n]of Object.entries(e))n!==!1&&n!==void 0&&i.setAttribute(
r,String(n));return i.append(...t.filter(r=>!!r)),i}var Ge=s=>Object.keys(s).filter(e=>s[e]).join(" "),p=(s,e)=>s.querySelector(
e),Ve=s=>document.importNode(p(document,"#"+s).content.firstElementChild,!0);function J(s,e){bo(s,f(s.localName,{},...e),
{childrenOnly:!0,getNodeKey:t=>t instanceof HTMLElement?t.dataset.key:void 0,onBeforeElUpdated(t,i){return i.toggleAttribute(
"open",t.hasAttribute("open")),t.title&&t.textContent===i.textContent&&(i.title||=t.title),!t.isEqualNode(i)}})}function j(s,e){
s.textContent!==e&&(s.textContent=e)}function xe(s,e){s.addEventListener("click",t=>{let i=t.target.closest("button");i&&
e(i.dataset)})}async function mi(s,e){let t=s.querySelectorAll("button");t.forEach(i=>i.disabled=!0);try{await e(),p(s,"\
.error").textContent=""}catch(i){p(s,".error").textContent=i.message}t.forEach(i=>i.disabled=!1)}function Cs(s,e){s.onsubmit=
t=>{t.preventDefault(),mi(s,()=>e(i=>String(new FormData(s).get(i)??"").trim()))}}function Ls(s,e){return e.dataset.colour=
String([...s].reduce((t,i)=>(t*31+i.codePointAt(0))%1009,0)%6),e}var Es="service:chat",C=s=>N(s).replace(/^user:/,"");var js=class{constructor(e,t,i){this.account=e;this.id=t;this.root=i;this.#e=e.device.window(t,i,1,r=>{this.rootWindow=r,
e.changed()})}account;id;root;window;rootWindow;count=0;#e;#t;#i=0;show(e){e<=this.count||(this.count=e,this.#t?.(),this.#t=
this.account.device.view(this.id,{tag:Ne(this.root),count:e},t=>{this.window=t,this.account.changed()}))}markRead(){let{
device:e,principal:t}=this.account,i=u(this.window?.messages.findLast(r=>N(r.sender)!==t));i<=Math.max(this.#i,this.window?.
tagged?.read??0)||(this.#i=i,e.markTagRead(this.id,Ne(this.root),i))}close(){this.#e(),this.#t?.()}};var hi=50,Is=class{constructor(e,t){this.account=e;this.timeline=t}account;timeline;window;withReplies;replies;permissions;members=[];count=0;#e=[];#t=0;get id(){
return this.timeline.id}get isGroup(){return!this.partner}get partner(){return this.timeline.attributes?.between?.split(
" ").find(e=>e!==this.account.principal)}get title(){let{attributes:e,newest:t,role:i}=this.timeline,r=i&&(e??t)?this.id.
replace(/^conv\//,""):"";return C(this.partner)||e?.title||e?.name||r}get dormant(){let{attributes:e,announced:t,pinned:i}=this.
timeline;return t===0&&!i&&!!(e?.["tidemark.import.version"]??e?.name)}get writable(){return!this.timeline.left&&this.timeline.
role!=="reader"}get moderates(){return this.timeline.role==="moderator"}get mayReact(){return this.writable||!this.timeline.
left&&!!this.permissions?.readers_react}get mayMentionAll(){return this.moderates||!this.permissions?.moderators_mention_all}get lifetime(){
return le(this.timeline)/1e3}get hasOlder(){return this.replies?!!this.replies.window?.older:!!this.window?.older||this.
isGone(1)&&!!this.withReplies?.older}isGone(e){return e<this.timeline.floor||e<=(this.timeline.expired??0)}get others(){
return this.partner?[C(this.partner)]:this.members.filter(e=>e.principal!==this.account.principal).map(e=>e.name)}show(e){
if(e<=this.count)return;this.count=e;let{device:t,changed:i}=this.account,r=n=>o=>{this[n]=o,i()};this.#e.forEach(n=>n()),
this.#e=[t.window(this.id,0,e,r("withReplies")),t.view(this.id,{withoutReplies:!0,count:e},r("window"))]}reach(e){let{messages:t=[],
older:i}=this.withReplies??{},r=u(t[0])-e;!i||r<=0||t.length<this.count||this.show(this.count+Math.min(this.count,r+hi/2))}openThread(e){
e!==(this.replies?.root??0)&&(this.replies?.close(),this.replies=e?new js(this.account,this.id,e):void 0,this.replies?.show(
this.count),this.account.changed())}async readMembers(){let e=++this.#t,t={list_participants:{timeline:this.id,page_size:1e3}},
i=await this.account.device.call(t).catch(()=>{});!i?.list_participants||e!==this.#t||(this.permissions=i.list_participants.
conversation??{},this.members=(i.list_participants.participants??[]).map(({user:r,role:n})=>({principal:r,name:C(r),moderator:n===
"PARTICIPANT_ROLE_MODERATOR"})),this.account.changed())}close(){this.openThread(0),this.#e.splice(0).forEach(e=>e()),this.
window=void 0,this.withReplies=void 0,this.count=0}};var vo=2e3,qs=class{constructor(e,t,i){this.principal=e;this.device=t;this.changed=i}principal;device;changed;online=new Map;typing=new Map;#e=new Map;#t="";#i="";#r=-1/0;show(e){
e!==this.#t&&this.typing.clear(),this.#t=e}async watch(e,t){let i=JSON.stringify([e,t]);i!==this.#i&&(this.#i=i,await this.
device.watch(e,t?[t]:[]),t&&await this.readCursors())}forgetMarks(){this.#e.clear(),this.readCursors()}async readCursors(){
if(!this.#t)return;let e={list_cursors:{timeline:this.#t,page_size:1e3}};(await this.device.call(e).catch(()=>{}))?.list_cursors?.
cursors?.forEach(i=>this.#s(i)),this.changed()}take({presence:e,receipt:t,signal:i,opened:r}){if(e&&this.online.set(C(e.
user),!!e.devices),t&&this.#s(t),r&&this.readCursors(),i?.type==="typing"&&i.timelines?.includes(this.#t)&&i.sender!==this.
principal){let o=C(i.sender);clearTimeout(this.typing.get(o)),this.typing.set(o,setTimeout(()=>this.stopTyping(o),2*vo))}
this.changed()}stopTyping(e){clearTimeout(this.typing.get(e)),this.typing.delete(e)&&this.changed()}signalTyping(){performance.
now()-this.#r<vo||(this.#r=performance.now(),this.device.signal(this.#t,"typing").catch(()=>{}))}reached(e,t,i){return e.
filter(r=>(this.#e.get(`${this.#t}
${r}`)?.[t]??0)>=i)}#s(e){let t=`${e.timeline}
${C(e.reader)}`,{delivered:i=0,read:r=0}=this.#e.get(t)??{};this.#e.set(t,{delivered:Math.max(i,Number(e.delivered_seq_id??
0)),read:Math.max(r,N(e.reader)===e.reader?Number(e.read_seq_id??0):0)})}};var qd=32,Us=class{constructor(e,t,i,r){this.principal=e;this.device=t;this.backend=i;this.changed=r;this.user=C(e),this.
live=new qs(e,t,r),t.status(n=>{let o=n.phase==="online"&&this.status?.phase!=="online";this.status=n,n.phase!=="online"?
this.live.online.clear():(!o||!n.receiptsOnScreen)&&this.live.readCursors(),(o||this.current?.members.length===0)&&this.
current?.readMembers(),r()}),t.outbox(n=>{this.outbox=n,r()}),t.timelines(n=>this.#l(n.filter(o=>o.id.startsWith("conv/")))),
t.totals(({badge:n,mutedMentions:o=0})=>{this.badge=n+o,r()})}principal;device;backend;changed;user;live;status;outbox=[];badge=0;openId="";#e=new Map;#t=[];#i;#r;#s=new Set;#n="";get conversations(){
return[...this.#e.values()].filter(e=>e.title).sort((e,t)=>+e.dormant-+t.dormant)}get current(){let e=this.#e.get(this.openId);
return e?.title?e:void 0}open(e){let t=this.#e.get(this.openId);t&&t.id!==e&&(t.close(),this.device.follow(t.id,S.Background)),
this.openId=e,(!t||t.id!==e)&&this.#a(e),this.#l(this.#t)}async leave(e){this.#s.add(e);try{await this.backend.leave(e)}catch(t){
throw this.#s.delete(e),t}}forget(e){return e===this.openId&&(this.openId=""),this.device.forget(e)}watch(){let e=this.current?.
timeline.left?void 0:this.current,t=e?.members.map(r=>r.principal)??[],i=new Set([...t,...this.conversations.flatMap(r=>r.
partner??[])]);i.delete(this.principal),this.live.show(e?.id??""),this.live.watch([...i].slice(0,1024).sort(),e&&!this.#o(
e)?e.id:"")}#o({id:e,timeline:t}){let i=r=>r.priority===S.OnScreen;if(i(t))this.#n="";else if(this.#n!==e)return!1;return!!this.
status?.receiptsOnScreen&&this.#t.filter(i).length<=qd}take(e){e.kind==="news"&&this.live.take(e.frame),e.kind==="histor\
y_changed"&&this.live.forgetMarks(),e.kind==="history_changed"&&this.current?.openThread(0),!(e.kind!=="arrived"||e.timeline!==
this.openId)&&(this.live.stopTyping(C(e.new.sender)),e.new.sender===Es&&this.current?.readMembers())}#a(e){this.#r?.(),this.#i=
void 0,this.#r=void 0,!(!e||this.#e.has(e))&&(this.#r=this.device.window(e,0,1,({timeline:t})=>{t.hidden&&(this.#i=t,this.#l(
this.#t))}))}#d(){let e=this.current;!e||e.count>0||(this.#n=e.id,this.live.show(e.id),e.timeline.priority===S.OnScreen&&
this.live.readCursors(),this.device.follow(e.id,S.OnScreen),e.show(hi),e.readMembers())}#l(e){this.#t=e,e.some(i=>i.id===
this.#i?.id)&&(this.#i=void 0);let t=this.#e;this.#e=new Map;for(let i of this.#i?[this.#i,...e]:e){if(i.left&&this.#s.delete(
i.id)){this.forget(i.id);continue}let r=t.get(i.id)??new Is(this,i);r.timeline=i,this.#e.set(i.id,r),t.delete(i.id)}t.forEach(
i=>i.close()),this.#d(),this.changed()}};var Fs=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]),yo=[...Fs.keys(),..."\u{1F44E}\u{1F389}\u{1F64F}\u{1F44F}\u{1F525}\u{1F440}\u2705\u{1F4AF}\
\u{1F680}\u{1F914}\u{1F62E}\u{1F622}\u{1F621}\u{1F60D}\u{1F605}\u{1F60E}\u{1F91D}\u{1F4A1}\u{1F64C}\u{1F973}\u{1F355}"];
function wo(s,e,t){let i=Oe(t);if(!Fs.has(i))return;let r=s.get(i)??new Set;t.attributes?.on==="true"?r.add(e):r.delete(
e),r.size>0?s.set(i,r):s.delete(i)}function ko({summary:s,oldReactions:e},t){let i=new Map([...e].map(([r,n])=>[r,{key:r,
count:n.size,own:n.has(t)}]));for(let{key:r,count:n,own:o}of s?.reactions??[]){let a=i.get(r)??{count:0,own:!1};i.set(r,
{key:r,count:n+a.count-Number(o&&a.own),own:o||a.own})}return[...i.values()]}async function Er({device:s,openId:e,user:t},i,r){
let n=i.oldReactions.get(r)?.has(t);if(n){let o={target:String(i.seq),on:"false"};await s.send(e,{type:"reaction",payload:r,
attributes:o,silent:!0})}i.summary?.reactions.some(o=>o.key===r&&o.own)?await s.unreact(e,i.seq,r):n||await s.react(e,i.
seq,r)}async function xo({device:s,openId:e},t,i){let{read:r}=await s.call({read:{timeline:e,tags:[`react/${t.seq}/${i}`],
limit:20}});return[...new Set([...t.oldReactions.get(i)??[],...(r?.messages??[]).map(o=>C(o.sender))])].join(", ")+(r?.has_more?
" and others":"")}function Ke(s,e){let t=document.body.appendChild(Ve(s)),i=p(t,"form");return Cs(i,r=>e(r).then(()=>t.close())),p(t,".dis\
miss").onclick=()=>t.close(),t.onclose=()=>t.remove(),t.showModal(),{form:i,run:r=>mi(i,()=>r().then(()=>t.close()))}}function To(s){
let{form:e,run:t}=Ke("picker",async()=>{});J(p(e,".emojis"),yo.map(i=>f("button",{type:"button","data-emoji":i},i))),xe(
e,({emoji:i})=>i&&t(()=>s(i))),p(e,"button").focus()}var Mo=s=>s.split(/[\s,]+/).filter(Boolean);async function Oo({backend:s,
conversations:e},t){let{form:i,run:r}=Ke("create",async d=>{let l={title:d("title"),members:Mo(d("members")),open:!!d("o\
pen"),hide_history:!!d("hide")},c=e.find(b=>b.timeline.attributes?.["tidemark.import.source"]&&!b.isGroup&&b.writable&&b.
title===l.members.join(" ")),h=!l.title&&!l.open&&!l.hide_history;t(h&&c?c.id:await s.create(l))});xe(i,({join:d})=>d&&r(
()=>s.join(d).then(t)));let n=new Set(e.filter(d=>!d.timeline.left).map(d=>d.id)),a=(await s.openGroups().catch(()=>[])).
filter(({id:d})=>!n.has(d)).map(({id:d,title:l})=>f("li",{},f("span",{},l),f("button",{type:"button",class:"plain","data\
-join":d,"aria-label":"Join "+l},"Join")));J(p(i,".people"),a),p(i,".directory").hidden=a.length===0}async function Po(s){
let{account:e,id:t}=s,{form:i,run:r}=Ke("members",o=>e.backend.add(t,Mo(o("members"))));p(i,".leave").onclick=()=>r(()=>e.
leave(t)),xe(i,({remove:o})=>o&&r(()=>e.backend.remove(t,o)));let n=()=>J(p(i,".people"),s.members.map(o=>Ud(s,o)));n(),
await s.readMembers(),n()}function Ud({account:s,moderates:e},{name:t,moderator:i}){let r=t===s.user,n=r||s.live.online.
get(t),o=[r&&"you",i&&"moderator",n&&!r&&"online"].filter(Boolean).join(", "),a={type:"button",class:"plain danger","dat\
a-remove":t,"aria-label":"Remove "+t};return f("li",{class:Ge({online:n}),"data-key":t},f("span",{},t,o&&f("small",{}," "+
o)),e&&!r&&f("button",a,"Remove"))}var _o="chat.devices",So=["laptop","phone","tablet"],Ao=()=>{},he=()=>JSON.parse(localStorage.getItem(_o)??"[]");function Do(s){
addEventListener("storage",Ao=s),s()}function jr(s){localStorage.setItem(_o,JSON.stringify(s)),Ao()}var Ro=()=>`${So[he().
length%So.length]}-${crypto.randomUUID().slice(0,8)}`;function Bt(s){let e=he(),t=e.findIndex(i=>i.device===s.device);jr(
t<0?[...e,s]:e.with(t,s))}var Co=s=>jr(he().filter(e=>e.device!==s)),Lo=(s,e)=>jr(he().map(t=>t.device===s?{...t,cut:e}:
t)),Ir=s=>he().some(e=>e.device===s&&e.cut);var qr="service-worker.js",Fd=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>qr});async function Eo(s){
await navigator.serviceWorker.register(Fd?.createScriptURL(qr)??qr);let{pushManager:e}=await navigator.serviceWorker.ready,
t={userVisibleOnly:!0,applicationServerKey:s};try{return await e.subscribe(t)}catch(i){if(i.name!=="InvalidStateError")throw i;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(t)}}var Ns=class{constructor(e,t){this.device=e;this.
backend=t}device;backend;#e="";get on(){return he().some(e=>e.device===this.device&&e.push)}async arePossible(){return"P\
ushManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await Eo(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await Eo(this.#e)),this.#t(!0)}async turnOff(){!he().some(t=>t.push&&t.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let t=he().find(i=>i.device===this.device);t&&Bt({...t,push:e})}};function jo(s){let e=()=>{let t=new URLSearchParams(
location.hash.slice(1)),[i,r]=[t.get("device"),t.get("conversation")];!i||!r||(history.replaceState(null,"",location.pathname+
location.search),s(i,r))};addEventListener("hashchange",e),e()}var Io=({id:s,seq:e})=>({reply_to:s,reply_seq_id:String(e)}),Nd=/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;function qo({
id:s,attributes:e},t){let{reply_to:i="",reply_seq_id:r}=e,n=!r&&Nd.test(s)&&/^[1-9]\d*$/.test(i);return t.find(o=>(n?String(
o.seq):o.id)===i)}function Bs({sender:s,attributes:{sender_name:e}}){return e&&e.toLowerCase()!==s.toLowerCase()?`${s} (${e}\
)`:s}function Ur({attributes:s}){let e=t=>typeof t=="string"?t:"";try{return JSON.parse(s.attachments??"[]").map(({title:i,
name:r,url:n,path:o})=>{let a=e(i)||e(r)||e(o).split("/").at(-1)||"unnamed",d=[n,o].map(e).find(l=>/^https?:/.test(l));return d?
`File: ${a} ${d}`:`File: ${a}`})}catch{return[]}}var Hs=s=>s.text||(Ur(s)[0]??"");var Uo={recalled:!0,text:"Message removed",attributes:{},tags:[]},Bd=s=>!!U(s)||"revision"in s&&!!s.revision?.redacted&&
!!s.silent,fi=s=>s.type!=="reaction"&&s.type!=="about"&&!Bd(s),Fr=({reason:s})=>s==="PARTICIPANTS_CHANGED"||s==="DIVERGE\
D";function Ws(s){return{id:s.message_id,seq:u(s),sender:C(s.sender),text:Oe(s),oldReactions:new Map,time:new Date(s.client_time??
s.server_time),attributes:s.attributes??{},edited:!!(s.revision??s.attributes?.edited),tags:W(s),root:oe(s),notice:s.sender===
Es,...s.revision?.redacted&&Uo}}function Ht(s,e){return{id:s.id,seq:0,sender:e,text:Oe(s),oldReactions:new Map,time:new Date(
s.clientTime||s.sinceMillis),attributes:s.attributes,pending:s,tags:W(s),root:oe(s)}}function at(s,e){let t=Number(s?.timeline.
attributes?.["tidemark.import.start"])||0,i=(s?.messages??[]).filter(a=>u(a)>=t),r=i.filter(fi).map(a=>({...Ws(a),summary:s?.
summaries?.[u(a)]})),n=new Map(r.map(a=>[a.seq,a])),o=(a,d)=>{let l=d.type==="reaction"&&n.get(Number(d.attributes?.target));
l&&wo(l.oldReactions,a,d)};i.forEach(a=>o(C(a.sender),a));for(let a of s?.pending??[]){if(a.kind==="append"){fi(a)?r.push(
Ht(a,e)):a.reason?Object.assign(n.get(Number(a.attributes.target))??{},{pending:a}):o(e,a);continue}let d=a.kind==="reca\
ll"?Uo:{text:Oe(a),tags:W(a),edited:!0},l=n.get(a.target);Fr(a)?r.push({...Ht(a,e),...d}):l&&Object.assign(l,{pending:a},
!a.reason&&d)}return r}var Nr=s=>new Intl.DateTimeFormat(void 0,s).format,Fo=s=>s.toDateString()===new Date().toDateString(),
Hd=Nr({dateStyle:"long"}),Wd=Nr({dateStyle:"medium"}),Br=Nr({timeStyle:"short"}),Hr=s=>Fo(s)?"Today":Hd(s),No=s=>Fo(s)?Br(
s):Wd(s);var Bo=await co(),$d=200,$s=class{constructor(e){this.account=e}account;#e="";#t;#i;get answered(){return!!this.#t}ask(e,t){
let i=JSON.stringify([e,[...t].sort()]);if(!Bo||i===this.#e)return;this.#i?.abort(),[this.#e,this.#t,this.#i]=[i,void 0,
new AbortController];let{signal:r}=this.#i;e&&setTimeout(async()=>{let n=await this.#r(e,t,r).catch(()=>{});!n||r.aborted||
(this.#t=n,this.account.changed())},$d)}hits(e){return(this.#t??[]).filter(t=>t.timeline===e).map(t=>({seq:Number(t.seq_id),
sender:C(t.sender),time:new Date(t.server_time),excerpt:(t.snippet??[]).map(({text:i,match:r})=>r?f("mark",{},i):i)}))}async#r(e,t,i){
i.throwIfAborted();let{backend:r,principal:n,user:o}=this.account,a=await r.token(),d=n===o?t.map(l=>({timeline:l})):[{prefix:"\
conv/"}];return(await Promise.all(d.map(l=>Gd({query:e,...l},a,i)))).flat()}};async function Gd(s,e,t){let i=await fetch(
Bo+"/tidemark.v1.SearchService/Search",{method:"POST",headers:{"Content-Type":"application/json",Authorization:"Bearer "+
e},signal:t,body:JSON.stringify({...s,type:"text",page_size:50})});if(!i.ok)throw new Error(await i.text());return(await i.
json()).hits??[]}var Wr={All:()=>!0,Groups:s=>s.isGroup,People:s=>!s.isGroup},$r=50,Gs=class{constructor(e,t,i){this.root=e;this.account=
t;this.#e=p(e,".search"),this.#t=new $s(t),this.#e.oninput=t.changed,xe(e,({folder:r,conversation:n,seq:o})=>{n&&i(n,Number(
o??0)),this.#i=r??this.#i,t.changed()})}root;account;#e;#t;#i="All";#r=0;focus(e){(this.root.querySelector(`[data-conver\
sation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#r;J(p(this.root,".folders"),Object.keys(Wr).
map(a=>this.#s(a)));let t=this.#e.value.trim(),i=this.account.conversations.filter(Wr[this.#i]);this.#t.ask(this.account.
status?.phase==="online"?t:"",i.map(a=>a.id));let r=t?await this.#d(i,t):i.map(a=>this.#o(a));if(e!==this.#r)return;J(p(
this.root,".list"),r.slice(0,t?$r:void 0));let n=this.#t.answered?"here and on the server":"on this device",o=`${r.length}\
 found ${n}${r.length>$r?`, ${$r} shown`:""}`;j(p(this.root,".note"),t?o:r.length?"":"No conversations yet")}#s(e){let t={
"data-folder":e,"aria-pressed":String(e===this.#i)};return f("button",t,e,Ho(this.account.conversations.filter(Wr[e])))}#n(e){
let{outbox:t,user:i}=this.account,r=t.findLast(o=>o.timeline===e.id&&o.kind==="append"&&fi(o)),{newest:n}=e.timeline;return r?
Ht(r,i):n&&fi(n)?Ws(n):void 0}#o(e){let t=this.#n(e),i=t?.sender===this.account.user?"You: ":e.isGroup?`${t?.sender}: `:
"",r=this.account.outbox.some(l=>l.timeline===e.id&&Fr(l)),n=e.lifetime?"No messages":"No messages yet",o=r?"Not sent: o\
pen to decide":t?i+Hs(t):n,a=e.timeline.left?"You are no longer a member":o,d=e.id===this.account.openId&&"true";return f(
"li",{"data-key":e.id},f("button",{class:"row","data-conversation":e.id,"aria-current":d},...this.#a(e,t),f("span",{class:"\
flags"},e.lifetime>0&&Ve("timed"),e.timeline.muted&&Ve("muted"),e.timeline.pinned&&Ve("pinned")),f("span",{class:"last"},
f("span",{class:"preview"},a),!!e.timeline.unreadMentions&&f("span",{class:"at",role:"img","aria-label":"mentions you"},
"@"),Ho([e]))))}#a(e,t){let i=!e.isGroup&&this.account.live.online.get(e.title),r=f("span",{class:Ge({avatar:!0,group:e.
isGroup,online:i}),"aria-hidden":"true"},[...e.title][0].toUpperCase());return[Ls(e.title,r),f("strong",{},e.title),i&&f(
"span",{class:"unseen"},"online"),t&&f("time",{},No(t.time))]}async#d(e,t){let i=new RegExp(t.replace(/[\\^$.*+?()[\]{}|]/g,
"\\$&"),"iu");return(await Promise.all(e.map(async n=>{let o=(await this.account.device.messages(n.id)).filter(l=>l.type===
"text").map(Ws),a=o.filter(l=>!l.recalled&&i.test(l.text)),d=new Set([...a,...o.filter(l=>l.recalled)].map(l=>l.seq));return[
...a.map(l=>({c:n,...l,excerpt:Vd(l.text,i)})),...this.#t.hits(n.id).filter(l=>!d.has(l.seq)).map(l=>({c:n,...l}))]}))).
flat().filter(n=>!n.c.isGone(n.seq)).sort((n,o)=>+o.time-+n.time).map(n=>f("li",{"data-key":`${n.c.id} ${n.seq}`},f("but\
ton",{class:"row found","data-conversation":n.c.id,"data-seq":n.seq},...this.#a(n.c,n),f("span",{class:"preview"},`${n.sender}\
: `,...n.excerpt))))}};function Ho(s){let{badge:e,badgeDialogs:t,unreadDialogs:i}=ot(s.map(n=>n.timeline)),r=e?" unread":
t?"marked as unread":"unread, muted";return i>0&&f("span",{class:Ge({badge:!0,dot:!e,quiet:!t})},e>0&&String(e),f("span",
{class:"unseen"},r))}function Vd(s,e){let{index:i,0:r}=e.exec(s),n=i+r.length;return[i>30&&"\u2026",s.slice(Math.max(0,i-
30),i),f("mark",{},r),s.slice(n,n+30),s.length>n+30&&"\u2026"]}var Gr=/(?<![\p{L}\p{N}_/=@])@([\p{L}\p{N}_.|-]*)/gu,Wo=s=>s.replace(/(?<![.-])[.-]+$/,"");function $o(s,e){let t=Wo(s);
return[s,t].find(i=>e.includes(i))??e.find(i=>i.toLowerCase()===t.toLowerCase())}function Vr(s,{members:e,account:t}){let i=t.
principal.slice(0,-t.user.length),r=["all",...e.map(n=>n.name)];return[...s.matchAll(Gr)].flatMap(([,n=""])=>{let o=$o(n,
r)??(e.length===0&&Wo(n));return o?o==="all"?Fe:Gt(e.find(a=>a.name===o)?.principal??i+o):[]})}function Go(s){let e=[...s.
matchAll(Gr)].at(-1);return e&&e.index+e[0].length===s.length?e[1]:void 0}var Vo=({tags:s},e)=>s.includes(Fe)||s.includes(
Gt(e));function Ko(s,{tags:e}){if(typeof s!="string"||e.length===0)return[s];let t=e.filter(i=>i.startsWith("@")).map(i=>C(
i.slice(1)));return s.split(Gr).flatMap((i,r)=>{if(r%2===0)return[i];let n=$o(i,t)?.length;return n?[f("span",{class:"me\
ntion"},"@"+i.slice(0,n)),i.slice(n)]:["@"+i]})}var Kd=6,Vs=class{constructor(e,t,i){this.list=e;this.input=t;this.account=i;e.id="offers-"+crypto.randomUUID(),t.setAttribute(
"aria-controls",e.id),t.addEventListener("input",()=>{this.#t=0,this.#i=!1});for(let r of["input","keyup","click","blur"])
t.addEventListener(r,()=>this.render());e.onmousedown=r=>r.preventDefault(),e.onclick=({target:r})=>this.#n(r.closest("l\
i")?.dataset.key)}list;input;account;#e=[];#t=0;#i=!1;get#r(){return Go(this.input.value.slice(0,this.input.selectionStart))}take({
key:e,shiftKey:t,isComposing:i}){let r=this.#e[this.#t];if(!r||t||i)return!1;let n={ArrowUp:this.#e.length-1,ArrowDown:1}[e];
if(n!==void 0)this.#t=(this.#t+n)%this.#e.length;else if(e==="Escape")this.#i=!0;else if(e==="Tab"||e==="Enter"&&r!==this.#r)
this.#n(r);else return!1;return this.render(),!0}render(){let{list:e,input:t}=this;this.#e=this.#s().slice(0,Kd),this.#t>=
this.#e.length&&(this.#t=0),e.hidden=this.#e.length===0,J(e,this.#e.map((i,r)=>f("li",{id:`${e.id}-${r}`,role:"option","\
data-key":i,"aria-selected":String(r===this.#t)},"@"+i,i==="all"&&f("small",{}," everybody here")))),e.hidden?t.removeAttribute(
"aria-activedescendant"):t.setAttribute("aria-activedescendant",`${e.id}-${this.#t}`)}#s(){let e=this.account.current,t=this.#r?.
toLowerCase();if(!e||t===void 0||this.#i||document.activeElement!==this.input)return[];let i=new Set(e.isGroup&&e.mayMentionAll?
[...e.others,"all"]:e.others),r=n=>+(n.length===t.length);return[...i].filter(n=>n.toLowerCase().startsWith(t)).sort((n,o)=>r(
o)-r(n))}#n(e){let t=this.#r;if(!e||t===void 0)return;let i=this.input.selectionStart;this.input.setRangeText(e+" ",i-t.
length,i,"end"),this.input.dispatchEvent(new Event("input"))}};var zd=16,Ks=class{constructor(e,t){this.account=t;let i=p(e,".composer");this.#e=p(i,"textarea"),this.#t=p(e,".context"),
this.#i=p(e,".refusal"),this.#r=new Vs(p(i,".offers"),this.#e,t),p(this.#t,"button").onclick=()=>this.#d(),i.onsubmit=r=>{
r.preventDefault(),this.#l()},this.#e.oninput=()=>{this.#s.set(this.#n,{about:this.#o.about,text:this.#e.value}),j(this.#i,
""),t.live.signalTyping()},this.#e.onkeydown=r=>{if(this.#r.take(r))return r.preventDefault();r.key==="Escape"&&this.#d(),
!(r.key!=="Enter"||r.shiftKey||r.isComposing)&&(r.preventDefault(),i.requestSubmit())}}account;#e;#t;#i;#r;#s=new Map;get#n(){
return`${this.account.current?.replies?.root??0} ${this.account.openId}`}get#o(){let e=this.#s.get(this.#n)??{text:""},{
about:t,text:i}=e;return t&&this.account.current?.isGone(t.line.seq)?{text:t.edit?"":i}:e}reply(e){this.#a({text:this.#o.
about?.edit?"":this.#o.text,about:{line:e,edit:!1}})}edit(e){this.#a({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.
focus()}render(){let{text:e,about:t,refusal:i=""}=this.#o;this.#e.value!==e&&(this.#e.value=e),this.#e.placeholder=this.
account.current?.replies?"Reply in the thread":"Write a message",this.#r.render(),j(this.#i,i),this.#t.hidden=!t,p(this.#t,
"p").textContent=t?`${t.edit?"Editing":"Replying to "+t.line.sender}: ${t.line.text}`:""}#a(e){this.#s.set(this.#n,e),this.
render(),this.focus()}#d(){this.#a({text:this.#o.about?.edit?"":this.#o.text})}async#l(){let{device:e,openId:t,current:i}=this.
account,r=this.#n,n=this.#o,{about:o}=n,a=n.text.trim();if(!a||!i)return;let d=o?.edit?o.line:void 0,l=Jd(a,i,d);if(l.length>
zd)return this.#a({...n,refusal:"That is too many mentions for one message."});if(l.includes(Fe)&&!i.mayMentionAll&&!d?.
tags.includes(Fe))return this.#a({...n,refusal:"Only moderators can mention @all here."});let c=o&&(o.edit?o.line.attributes:
Io(o.line)),h={type:"text",payload:a,attributes:c,tags:l};this.#a({text:""});try{await(o?.edit?e.edit(t,o.line.seq,h):e.
send(t,h))}catch(b){this.#s.set(r,{...n,refusal:b.message}),this.render()}}};function Jd(s,e,t){let i=Vr(t?.text??"",e),
r=t?.tags.filter(n=>!i.includes(n))??(e.replies?[Ne(e.replies.root)]:[]);return[...new Set([...r,...Vr(s,e)])]}function zo(s,e,t){let{device:i}=s.account,r=s.window?.timeline;if(!r||r.left||document.hidden)return;let{id:n,read:o,complete:a,
unreadMentions:d,nextMention:l=0}=r,c=0;e&&(c=s.replies?Qd(s,o):a),d&&(c=t(l)?l:Math.min(c,l-1));let h=r.stale&&s.account.
status?.phase==="online";c>o&&!h&&i.markRead(n,c),e&&s.replies?.markRead()}function Qd({withReplies:s,replies:e,account:t},i){
let r=s?.messages[0];if(!r||s.loading||s.older&&u(r)>i+1)return 0;let n=s.messages.find(o=>u(o)>i&&!o.silent&&N(o.sender)!==
t.principal&&oe(o)!==e?.root);return n?u(n)-1:s.timeline.complete}var Yd=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function Kr(s){return s.split(Yd).flatMap((e,t)=>{if(t%2===0)return[e];let i=Xd(
e),r=URL.canParse(i)?new URL(i):void 0;return!r||r.username||r.password?[e]:[f("a",{href:r.href,target:"_blank",rel:"noo\
pener noreferrer"},i),e.slice(i.length)]})}function Xd(s){let e=s.split(")").length-s.split("(").length,t=s.length;for(;"\
.,;:!?'".includes(s[t-1])||s[t-1]===")"&&e-- >0;)t--;return s.slice(0,t)}var Zd={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function Jo(s,e,t){let i=l=>l.sender===s.account.user,r=s.replies?.root,n=Math.max(s.replies?.
window?.tagged?.count??0,e.filter(l=>l.root).length),o=[...e,...at(r?s.window:s.withReplies,s.account.user)],a=e.flatMap(
(l,c)=>{let[h,b]=[e[c-1],e[c+1]],I=Hr(l.time),_=!h||Hr(h.time)!==I,V=_&&f("li",{class:"day"},I);if(l.notice)return[V,f("\
li",{class:"notice","data-key":l.id},l.text)];let ne=_||h.seq===r||Bs(h)!==Bs(l),{pending:X,recalled:Q}=l,q=i(l),Te=!b||
!i(b)||!b.seq,Re=X?.state==="queued"||X?.state==="unknown",dt=!q&&Vo(l,s.account.principal),Ce=Ge({message:!0,own:q,mentioned:dt,
first:ne,recalled:Q,waiting:Re,failed:X?.reason}),$t=f("strong",{class:Ge({sender:!0,unseen:q||!ne||!s.isGroup})},Bs(l)),
{reply_to:lt,topic:pi,forwarded_from:ze}=l.attributes,gi=lt?qo(l,o):void 0,F=!!lt&&!(r&&gi?.seq===r);return[V,f("li",{class:Ce,
"data-key":l.id,"data-seq":l.seq,tabindex:-1},f("div",{class:"bubble"},Ls(l.sender,$t),pi?zr(`Topic: ${pi}`):F&&tl(gi),!!ze&&
zr(`Forwarded from ${ze}`),...Ur(l).map(zr),f("span",{class:"text"},...Kr(l.text).flatMap(ct=>Ko(ct,l))),f("time",{},l.edited&&
!Q&&"edited \xB7 ",Br(l.time)),l.seq>0&&!Q&&s.mayReact&&il(s,l,l.id===t)),!Q&&sl(s,l,l.id===t),!r&&el(l,l.id===t),X?rl(X):
q&&Te&&!l.root&&!r&&!s.timeline.left&&nl(s,l.seq)),l.seq===r&&f("li",{class:"divider"},Qo(n))]});return[!!r&&s.isGone(r)&&
f("li",{class:"divider"},"The first message is not available"),...a]}var Qo=s=>s===1?"1 reply":`${s||"No"} replies`;function el({
id:s,root:e,summary:t},i){let{count:r=0,unread:n=0}=t?.replies??{},o={class:"replies","data-do":"Thread","data-id":s,tabindex:!i&&
-1};return e?f("button",o,"In a thread"):r>0&&f("button",o,Qo(r),n>0&&f("span",{class:"badge"},` ${n} new`))}var zr=s=>f(
"span",{class:"detail"},...Kr(s));function tl(s){return f("span",{class:"quote"},f("span",{class:"unseen"},"In reply to "),
s?`${s.sender}: ${Hs(s)}`:"an earlier message")}function il(s,e,t){let i=e.sender===s.account.user,r={"data-id":e.id,tabindex:!t&&
-1},n=c=>f("button",{...r,"data-do":c},c),o=[...Fs].map(([c,h])=>f("button",{...r,class:"emoji","data-do":"React","data-\
emoji":c,"aria-label":h},c)),a=f("button",{...r,class:"emoji","data-do":"Pick","aria-label":"More reactions"},"+"),d=!s.
replies&&!e.root,l=[n("Reply"),d&&n("Thread"),i&&n("Edit"),i?n("Recall"):s.moderates&&n("Remove")];return f("div",{class:"\
actions"},...s.writable?l:[],...o,a)}function sl(s,e,t){let i=ko(e,s.account.user);return i.length>0&&f("div",{class:"re\
actions"},...i.map(({key:r,count:n,own:o})=>f("button",{"data-do":"React","data-id":e.id,"data-emoji":r,"aria-pressed":String(
o),tabindex:!t&&-1,disabled:!s.mayReact&&""},f("bdi",{},r),` ${n}`)))}function rl({id:s,state:e,reason:t,detail:i}){let r=(o,a=o)=>!!t&&
f("button",{"data-do":o,"data-id":s},a);if(t==="PARTICIPANTS_CHANGED")return f("p",{class:"state"},"The server was resto\
red, and the members may have changed. Send this to those who are here now?",r("Retry","Send"),r("Discard"));if(t==="DIV\
ERGED")return f("p",{class:"state"},"Not applied: the server has lost the message",r("Discard"));let n=t==="REFUSED"&&i?
`: ${i}`:t&&` (${t})`;return f("p",{class:"state"},Zd[e],n,r("Retry"),r("Discard"))}function nl(s,e){let t=s.account.live.
reached(s.others,"read",e),i=s.account.live.reached(s.others,"delivered",e);if(!s.isGroup||!t.length)return f("p",{class:"\
state"},t.length?"Read":i.length?"Delivered":"Sent");let r=f("summary",{},`Read by ${t.length} of ${s.others.length}`);return f(
"details",{class:"receipt"},r,t.join(", "))}var Wt={week:604800,day:86400,hour:3600,minute:60,second:1},ol=[0,30,5*Wt.minute,Wt.hour,Wt.day,Wt.week,4*Wt.week];function Jr(s){
let[e,t]=Object.entries(Wt).find(([,i])=>s%i===0);return`${s/t} ${e}${s===t?"":"s"}`}function Yo({account:s,id:e,lifetime:t}){
let{form:i}=Ke("lifetime",n=>s.backend.setLifetime(e,Number(n("seconds")))),r=[...new Set([...ol,t])].sort((n,o)=>n-o);J(
p(i,".timers"),r.map(n=>f("label",{class:"choice"},f("input",{type:"radio",name:"seconds",value:n,checked:n===t&&""}),n?
Jr(n):"Off"))),p(i,":checked").focus()}async function Xo(s){if(await s.readMembers(),!s.permissions)throw new Error("The\
 permissions are unknown while the device is offline.");let{form:e}=Ke("permissions",t=>s.account.backend.setPermissions(
s.id,{readers_react:!!t("react"),moderators_mention_all:!!t("all")}));p(e,"[name=react]").checked=!!s.permissions.readers_react,
p(e,"[name=all]").checked=!!s.permissions.moderators_mention_all}var Zo=36e5;function ea(s){let{account:e,id:t,timeline:i}=s,{device:r}=e,n={[i.pinned?"Unpin":"Pin to the top"]:()=>r.pin(
t,!i.pinned),"Mute for an hour":()=>r.muteUntil(t,Date.now()+Zo),"Mute for a day":()=>r.muteUntil(t,Date.now()+24*Zo),"M\
ark as unread":()=>(e.open(""),r.setMarkedUnread(t,!0)),"Clear and hide until the next message":()=>(e.open(""),r.hide(t))};
i.unread>0&&(n["Mark all as read"]=()=>r.markRead(t,i.complete)),(s.isGroup?s.moderates:s.writable)&&(n["Disappearing me\
ssages\u2026"]=async()=>Yo(s)),s.moderates&&(n["Permissions\u2026"]=()=>Xo(s));let{form:o,run:a}=Ke("options",d=>e.backend.
rename(t,d("title")));p(o,"h2").textContent=s.title,p(o,".rename").hidden=!s.moderates,p(o,"input").value=s.title,J(p(o,
".choices"),Object.keys(n).map(d=>f("button",{type:"button",class:"plain","data-action":d},d))),xe(o,({action:d})=>d&&a(
n[d]))}function ia(s){let{user:e}=s.account,t=at(s.window,e);if(s.replies){let{root:r,rootWindow:n,window:o}=s.replies,a=[...t,
...at(n,e)].find(d=>d.seq===r);return[...a?[a]:[],...at(o,e),...ta(s)]}let i=r=>r.seq||Number.MAX_SAFE_INTEGER;return[...t,
...al(s,t),...ta(s)].sort((r,n)=>i(r)-i(n))}function al({window:s,withReplies:e,account:t},i){let r=at(s&&e,t.user).filter(
l=>l.root),n=new Set(i.map(l=>l.seq)),o=new Set(i.filter(l=>!l.notice).map(l=>l.seq)),a=new Map(r.filter(l=>l.seq).map(l=>[
l.root,l])),d=l=>a.get(l.root)===l&&!o.has(l.root);return r.filter(l=>!l.seq||(l.pending?.reason||d(l))&&!n.has(l.seq))}
function ta({id:s,account:e}){return e.outbox.flatMap(t=>{let i=t.timeline===s&&t.reason&&U(t);return i?{...Ht(t,e.user),
text:`${i.removed?"Take back":"React"} ${i.key}`}:[]})}var dl=40,sa=24,zs=class{constructor(e,t){this.root=e;this.account=t;this.#e=new Ks(e,t),this.#t=p(e,".scroll"),this.#i=
p(e,".messages"),p(e,".mute").onclick=()=>t.device.mute(t.openId,!t.current?.timeline.muted),p(e,".options").onclick=()=>ea(
t.current),p(e,".forget").onclick=()=>t.forget(t.openId),p(e,".older").onclick=()=>{let i=t.current?.replies??t.current;
i?.show(i.count+hi)},p(e,".in-thread button").onclick=()=>this.#a(0),p(e,".jump").onclick=()=>this.#d(),this.#i.onpointerover=
({target:i})=>this.#l(i.closest(".reactions button")),p(e,".composer").addEventListener("submit",()=>this.#t.scrollTop=0),
xe(this.#i,i=>this.#v(i.do,i.id,i.emoji)),this.#t.onscroll=()=>this.#c(),this.#t.onkeydown=i=>this.#m(i),this.#t.addEventListener(
"focusin",t.changed),this.#t.addEventListener("focusout",t.changed)}root;account;#e;#t;#i;#r=[];#s;open(e,t){this.account.
open(e);let i=this.account.current;i?.timeline.markedUnread&&this.account.device.setMarkedUnread(e,!1),i?.openThread(0),
this.#s=t,this.#t.scrollTop=0,this.#e.render()}render(e){let{account:t,root:i}=this;j(p(i,"h3"),e.title);let r=!e.writable&&
!e.timeline.left&&"read-only";j(p(i,".presence"),[r,cl(e),ll(e)].filter(Boolean).join(" \xB7 ")),p(i,".mute").ariaPressed=
String(!!e.timeline.muted);let n=!!e.timeline.left;p(i,".members").hidden=!e.isGroup||n,p(i,".mute").hidden=n,p(i,".opti\
ons").hidden=n,p(i,".composer").hidden=!e.writable,p(i,".gone").hidden=!n,j(p(i,".gone p"),n?"You were removed from this\
 group, or left it on another device.":""),p(i,".older").hidden=!e.hasOlder,p(i,".in-thread").hidden=!e.replies,p(i,".li\
fetime").hidden=!e.lifetime,j(p(i,".lifetime span"),e.lifetime?`Messages disappear after ${Jr(e.lifetime)}`:""),p(i,".ju\
mp").hidden=!e.timeline.unreadMentions||n,j(p(i,".jump .badge"),String(e.timeline.unreadMentions??""));let o=[...t.live.
typing.keys()],a=o.length?`${o.join(", ")} ${o.length>1?"are":"is"} typing\u2026`:"";j(p(i,".typing"),a),this.#r=ia(e),J(
this.#i,Jo(e,this.#r,this.#n()?.dataset.key)),this.#e.render(),this.#u(e),this.#c()}#n(){return this.#i.querySelector(".\
message:focus-within")}#o(e){return this.#i.querySelector(`[data-seq="${e}"]`)}#a(e){let t=this.account.current,i=t.window?.
messages.find(r=>u(r)===t.replies?.root);t.openThread(e),this.#s=i?u(i):0,this.#t.scrollTop=0,this.render(t)}#d(){let{id:e,
nextMention:t}=this.account.current.timeline;t&&(this.open(e,t),this.account.device.markRead(e,t))}async#l(e){let t=this.#r.
find(({id:i})=>i===e?.dataset.id);!e||!t||e.title||(e.title=await xo(this.account,t,e.dataset.emoji).catch(()=>""))}#u(e){
if(this.#s===void 0)return;this.#s&&e.reach(this.#s);let t=e.withReplies?.messages.find(n=>u(n)===this.#s);if(t&&oe(t)&&
!e.replies)return e.openThread(oe(t));let i=matchMedia("(pointer: coarse)").matches?this.#t:this.#e,r=this.#s?this.#o(this.#s):
i;r?.focus(),r&&(this.#s=void 0)}#c(){this.account.current&&zo(this.account.current,this.#t.scrollTop>-dl,e=>{let t=this.#o(
e)?.getBoundingClientRect(),{top:i,bottom:r}=this.#t.getBoundingClientRect();return!!t&&t.bottom>i+sa&&t.top<r-sa})}#m(e){
let t={ArrowUp:-1,ArrowDown:1}[e.key];if(!t)return;e.preventDefault();let i=[...this.#i.querySelectorAll(".message")],r=this.#n();
(r?i[i.indexOf(r)+t]:i.at(-1))?.focus()}#v(e,t,i){let{device:r,openId:n}=this.account,o=this.#r.find(a=>a.id===t);switch(this.#e.
focus(),e){case"Reply":return o.root&&!this.account.current?.replies&&this.#a(o.root),this.#e.reply(o);case"Thread":return this.#a(
o.root||o.seq);case"Edit":return this.#e.edit(o);case"Recall":case"Remove":return r.recall(n,o.seq);case"React":return Er(
this.account,o,i);case"Pick":return To(a=>Er(this.account,o,a));case"Retry":return r.retry(n,t);case"Discard":return r.discard(
n,t)}}};function ll({timeline:{muted:s,mutedUntilMillis:e}}){return!s||!e?"":"muted until "+new Date(e).toLocaleString([],
{weekday:"short",hour:"numeric",minute:"2-digit"})}function cl({account:s,others:e,members:t,isGroup:i,timeline:r}){if(r.
left||i&&t.length===0)return"";let n=e.some(d=>s.live.online.has(d)),o=e.filter(d=>s.live.online.get(d)).length,a=t.length===
1?"1 member":`${t.length} members`;return i?n?`${a}, ${o+1} online`:a:n?o?"online":"offline":""}var ul={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},Js=class{constructor(e,t,i){
this.seat=e;this.showBadge=i;let r=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#s("h2").textContent=
r;let n=this.#s(".network");n.onchange=()=>Lo(e.device,!n.checked),this.#s(".sign-out").onclick=()=>this.#l(),this.#n(Cr(
t)).catch(o=>j(this.#s(".trouble"),o.message))}seat;showBadge;element=Ve("device");#e;#t;#i=!1;#r=0;followSwitch(){this.#s(
".notify").ariaPressed=String(!!this.#t?.on);let e=Ir(this.seat.device);this.#s(".network").checked=!e,!(!this.#e||e===this.#i)&&
(this.#i=e,j(this.#s(".trouble"),""),this.#e.account.device.setOnline(!e))}get badge(){return this.#e?.account.badge??0}changed=()=>{
this.showBadge(),this.#r||=requestAnimationFrame(()=>{this.#r=0,this.#d()})};show(e){sessionStorage.setItem(this.seat.device,
e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.remove(),sessionStorage.removeItem(this.
seat.device),this.#e?.account.device.close()}#s(e){return p(this.element,e)}async#n(e){let{user:t,device:i}=this.seat;this.
seat.credentials||(this.seat.credentials=await As(t,i),Bt(this.seat));let{principal:r,session:n}=this.seat.credentials,o=new _s(
n),a=await Ar({user:r,device:i,token:o.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,dial:h=>Ir(i)?{send(){},close(){}}:
e(h),onEvent:h=>this.#a(h)}),d=new Us(r,a,o,this.changed),l=new zs(this.#s(".thread"),d),c=new Gs(this.#s(".side"),d,(h,b)=>l.
open(h,b));this.#e={account:d,sidebar:c,thread:l},this.#s(".new").onclick=()=>Oo(d,h=>l.open(h,0)),this.#s(".members").onclick=
()=>Po(d.current),this.#s(".back").onclick=()=>{let h=d.openId;d.open(""),this.#d(),c.focus(h)},d.open(sessionStorage.getItem(
i)??""),this.#o(new Ns(i,o)),this.followSwitch()}async#o(e){if(this.#t=e,!await e.arePossible().catch(()=>!1))return;let[
t,i]=[this.#s(".notify"),this.#s(".trouble")],r=n=>j(i,n.message);t.hidden=!1,t.onclick=()=>{j(i,""),(e.on?e.turnOff():e.
turnOn()).catch(r)},await e.renew().catch(r)}#a(e){let t=this.#e?.account;if(t?.take(e),e.kind==="history_changed"&&j(this.#s(
".trouble"),"The cluster was restored or replaced. This device now follows its history."),e.kind!=="arrived"||e.timeline!==
t?.openId||e.new.type!=="text")return;let[i,r]=[this.#s(".announcer"),C(e.new.sender)],n={"data-in":e.timeline,"data-at":e.
new.seq_id};r!==t.user&&i.append(f("span",n,`${r}: ${Oe(e.new)} `)),i.childElementCount>10&&i.firstElementChild.remove()}#d(){
if(!this.#e||!this.element.isConnected)return;let{account:e,sidebar:t,thread:i}=this.#e,{status:r,outbox:n,current:o}=e,
a=r?.phase??"connecting";this.element.dataset.phase=a;let d=a!=="online"&&n.length?` \xB7 ${n.length} to send`:"",l=a===
"online"&&!r?.clusterAvailable;if(j(this.#s(".phase"),l?"Waiting for the cluster":ul[a]+d),(a==="failed"||a==="stopped")&&
j(this.#s(".trouble"),r?.error?.message??""),a!=="failed"){for(let c of[".new",".members"])this.#s(c).disabled=this.#i;this.
element.classList.toggle("open",!!o),sessionStorage.setItem(this.seat.device,e.openId);for(let c of this.#s(".announcer").
querySelectorAll("span"))(c.dataset.in!==o?.id||o?.isGone(Number(c.dataset.at)))&&c.remove();e.watch(),t.render(),o&&i.render(
o)}}async#l(){let e=this.#e?.account,t=e?.outbox.length;if(t&&!confirm(`Sign out, and lose what this device has not sent\
 (${t})?`))return;let{user:i,device:r,credentials:n}=this.seat;this.#t?.on&&await this.#t.turnOff().catch(console.warn),
await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(`tidemark/${n?.principal??i}#${r}`),Co(r)}};var ml=await lo(),fe=new Map,re=p(document,"#sign-in"),Qr=p(document,"#add"),ra=document.title;function na(){let e=[...new Map(
[...fe.values()].reverse().map(i=>[i.seat.user,i.badge])).values()].reduce((i,r)=>i+r,0),t=e?`(${e}) ${ra}`:ra;document.
title!==t&&(document.title=t)}function Qs(s){re.hidden=!s&&fe.size>0,Qr.hidden=!re.hidden,p(re,"#three").hidden=fe.size>
0,p(re,"#cancel").hidden=fe.size===0,re.hidden||p(re,"input").focus()}async function oa(...s){for(let e of s){let t=Ro();
Bt({user:e,device:t,credentials:await As(e,t)})}re.reset(),Qs(!1)}Qr.onclick=()=>Qs(!0);p(re,"#cancel").onclick=()=>{Qs(
!1),Qr.focus()};p(re,"#three").onclick=()=>mi(re,()=>oa("histo","ronin","sydney"));Cs(re,async s=>{await oa(s("user")),p(
re.previousElementSibling,".network").focus()});Do(()=>{let s=he();for(let[e,t]of fe)s.some(i=>i.device===e)||(t.close(),
fe.delete(e));for(let e of s){if(!fe.has(e.device)){let t=new Js(e,ml,na);fe.set(e.device,t),re.before(t.element)}fe.get(
e.device).followSwitch()}na(),Qs(!1)});jo((s,e)=>fe.get(s)?.show(e));document.addEventListener("visibilitychange",()=>fe.
forEach(s=>s.changed()));addEventListener("unhandledrejection",s=>{s.reason instanceof T&&s.reason.reason==="CLOSED"&&s.
preventDefault()});
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
